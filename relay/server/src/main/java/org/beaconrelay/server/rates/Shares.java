package org.beaconrelay.server.rates;

import org.jspecify.annotations.Nullable;

/// A [Share] for each direction, and the limits that they were made for.
public record Shares(Share toBroker, Share toBridge, @Nullable Shares parent, long bytesPerSecond) {
  /// The shares for these limits, or null if there is none.
  ///
  /// @param earlier are kept, with their deficits, if they have the same limits
  /// @param bytesPerSecond in each direction; 0 = as much as the parent gives
  @SuppressWarnings("ReferenceEquality") // a share is state, so only the same one will do
  public static @Nullable Shares of(
      @Nullable Shares earlier, @Nullable Shares parent, long bytesPerSecond, long nowNs) {
    if (parent == null && bytesPerSecond == 0) {
      return null;
    }
    if (earlier != null && earlier.parent == parent && earlier.bytesPerSecond == bytesPerSecond) {
      return earlier;
    }
    return new Shares(
        new Share(parent == null ? null : parent.toBroker, bytesPerSecond, nowNs),
        new Share(parent == null ? null : parent.toBridge, bytesPerSecond, nowNs),
        parent,
        bytesPerSecond);
  }
}
