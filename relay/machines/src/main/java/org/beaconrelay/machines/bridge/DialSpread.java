package org.beaconrelay.machines.bridge;

import org.beaconrelay.machines.Alarm;
import org.beaconrelay.machines.Timeouts;
import org.beaconrelay.machines.tunnel.FleetNotice;

/// A bridge's estimate of the *spread*: the time over which its brokers should scatter their
/// background dials. It follows from how fast tunnels have opened while brokers queued. That rate
/// includes all that limits it: the bridge, the relays, and the distance between them.
///
/// **Thread:** the loop of the plan.
final class DialSpread {
  /// The number of consecutive tunnels of queued brokers that make one measurement. With fewer, a
  /// few slow handshakes would decide it. With more, a small fleet would never complete one.
  private static final int BATCH = 64;

  /// The time to open a tunnel until the first measurement, as on a small host.
  private static final long ASSUMED_TUNNEL_US = 8_000;

  /// The most that a measurement counts for, so that brokers with slow handshakes cannot inflate
  /// the spread without limit. A lower cap would underestimate a bridge that is really slow.
  private static final long MAX_TUNNEL_US = 64_000;

  /// A shorter spread is not worth a delay: all brokers have a tunnel within a quarter of a second.
  private static final long NEGLIGIBLE_MS = 1_024;

  private long tunnelUs = ASSUMED_TUNNEL_US;
  private long lastTunnelMs = Alarm.LONG_AGO;
  private long batchStartMs;
  private int inBatch;

  /// @param hasQueued whether its broker was already waiting when the bridge's link arrived
  void onTunnel(boolean hasQueued, long nowMs) {
    boolean isInRow = hasQueued && nowMs - lastTunnelMs <= Timeouts.SLOW_HANDSHAKE_MS;
    lastTunnelMs = nowMs;
    if (isInRow && ++inBatch < BATCH) {
      return;
    }
    if (isInRow) {
      long measuredUs = Math.min((nowMs - batchStartMs) * 1_000 / BATCH, MAX_TUNNEL_US);
      tunnelUs = (tunnelUs + measuredUs) / 2;
    }
    batchStartMs = nowMs;
    inBatch = 0;
  }

  /// The spread for this many sessions, in milliseconds. It is rounded up to a power of two, so
  /// that it rarely changes, and does not reveal the exact number of brokers.
  long forSessions(int sessions) {
    long ms = FleetNotice.HEADROOM * tunnelUs * sessions / 1_000;
    return ms <= NEGLIGIBLE_MS
        ? 0
        : Math.min(2 * Long.highestOneBit(ms - 1), Timeouts.MAX_SPREAD_MS);
  }
}
