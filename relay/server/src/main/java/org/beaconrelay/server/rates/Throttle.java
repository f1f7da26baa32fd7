package org.beaconrelay.server.rates;

import org.jspecify.annotations.Nullable;

/// The limit of one flow: a rate of its own, its deficit at its team's share, or both. Bytes over
/// the limit stay in the kernel, and TCP flow control slows the sender down.
///
/// **Thread:** data plane; that of its flow.
public final class Throttle {
  /// The interval at which a flow that has got nothing has to ask again.
  public static final long TICK_NS = 25_000_000;

  /// A smaller fill is not worth its system calls. A flow with a smaller deficit goes into debt.
  static final int GRANT_BYTES = 4096;

  private final long bytesPerSecond;
  private final @Nullable ByteRate rate;
  private final @Nullable DeficitCounter counter;
  private final int minGrantBytes;
  private int grantedBytes;

  /// Whether the flow has wanted more than it got last time. If not, it may use the reserve.
  private boolean isBulk;

  private Throttle(@Nullable Share team, long bytesPerSecond, long nowNs) {
    this.bytesPerSecond = bytesPerSecond;
    this.rate = bytesPerSecond == 0 ? null : new ByteRate(bytesPerSecond, nowNs);
    this.counter = team == null ? null : new DeficitCounter(team, nowNs);
    this.minGrantBytes = minGrantBytes(team, rate);
  }

  /// The throttle for these limits, or null if there is none.
  ///
  /// @param earlier is kept, with its deficit, if it has the same limits
  /// @param bytesPerSecond of the flow alone, 0 = unlimited
  public static @Nullable Throttle of(
      @Nullable Throttle earlier, @Nullable Share team, long bytesPerSecond, long nowNs) {
    if (team == null && bytesPerSecond == 0) {
      return null;
    }
    return earlier != null && earlier.has(team, bytesPerSecond)
        ? earlier
        : new Throttle(team, bytesPerSecond, nowNs);
  }

  private boolean has(@Nullable Share team, long ownBytesPerSecond) {
    return (counter == null ? null : counter.parent) == team && bytesPerSecond == ownBytesPerSecond;
  }

  /// [#GRANT_BYTES], or less if a rate could not pay for them in one tick.
  static int minGrantBytes(@Nullable Share parent, @Nullable ByteRate rate) {
    int mostBytes = parent == null ? GRANT_BYTES : parent.minGrantBytes;
    return rate == null ? mostBytes : Math.clamp(rate.bytesIn(TICK_NS), 1, mostBytes);
  }

  /// The bytes that the flow may read now; 0 if it has to wait.
  public int grantBytes(long nowNs) {
    long bytes = rate == null ? Integer.MAX_VALUE : rate.availableBytes(nowNs);
    if (bytes > 0 && counter != null) {
      bytes = Math.min(bytes, teamGrantBytes(counter, nowNs));
    }
    grantedBytes = bytes > 0 ? Math.clamp(bytes, minGrantBytes, Integer.MAX_VALUE) : 0;
    isBulk |= grantedBytes == 0;
    return grantedBytes;
  }

  private long teamGrantBytes(DeficitCounter own, long nowNs) {
    Share team = own.parent;
    team.advance(nowNs);
    long bytes = own.deficitBytes(nowNs);
    if (bytes > 0) {
      long roomBytes = team.roomBytes(false, nowNs);
      if (roomBytes < DeficitCounter.MESSAGE_BYTES && !isBulk) {
        roomBytes = Math.min(team.roomBytes(true, nowNs), DeficitCounter.MESSAGE_BYTES);
      }
      if (roomBytes <= 0) {
        team.onNoRoom(nowNs);
      }
      bytes = Math.min(bytes, roomBytes);
    }
    if (bytes <= 0) {
      own.onWaits(nowNs);
    }
    return bytes;
  }

  /// Subtracts the bytes that the flow has read of its last grant; 0 if it has found none.
  public void taken(int bytes, long nowNs) {
    isBulk = bytes == grantedBytes;
    if (rate != null) {
      rate.take(bytes, nowNs);
    }
    if (counter != null) {
      counter.take(bytes, nowNs);
    }
  }
}
