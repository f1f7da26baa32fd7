package org.beaconrelay.endpoint.bridge.plan;

import org.beaconrelay.endpoint.machine.Timeouts;

/// The time over which a bridge lets its brokers spread the dials that can wait.
///
/// @param addedSessions count beside the real ones, so that a simulation with a few brokers can
///   pace them as a fleet
public record DialSpread(int addedSessions) {
  public static final DialSpread DEFAULT = new DialSpread(0);

  /// Up to this many brokers can all dial at once.
  private static final int FEW_SESSIONS = 32;

  /// The number is rounded up to a power of two, so that it rarely changes, and tells a broker
  /// little.
  long forSessions(int sessions) {
    int count = sessions + addedSessions;
    if (count <= FEW_SESSIONS) {
      return 0;
    }
    long rounded = 2L * Integer.highestOneBit(count - 1);
    return Math.min(rounded * Timeouts.SPREAD_PER_BROKER_MS, Timeouts.MAX_SPREAD_MS);
  }
}
