package org.beaconrelay.endpoint.bridge.plan;

import org.beaconrelay.endpoint.machine.Timeouts;
import org.beaconrelay.endpoint.tunnel.FleetNotice;
import org.beaconrelay.endpoint.tunnel.shared.SharedBridgeTunnel;

/// Tells brokers how to share the bridge with many others. Only the bridge knows their number.
///
/// **Thread:** the loop of the plan.
final class FleetNotices {
  /// Up to this many brokers can all dial at once.
  private static final int FEW_SESSIONS = 32;

  private final Sessions sessions;
  private final TunnelLimit limit;
  private boolean forbidsSpare;

  FleetNotices(Sessions sessions, TunnelLimit limit) {
    this.sessions = sessions;
    this.limit = limit;
  }

  /// Sends a notice if the broker does not know it yet.
  void tell(Guest guest) {
    if (guest.isAdmitted() && guest.tunnel() instanceof SharedBridgeTunnel tunnel) {
      FleetNotice notice = new FleetNotice(spreadMs(), forbidsSpare());
      if (!notice.equals(guest.fleetNotice)) {
        guest.fleetNotice = notice;
        tunnel.tell(notice);
      }
    }
  }

  /// Unused sessions count too, because their brokers are on their way back after a restart. The
  /// number is rounded up to a power of two, so that it rarely changes, and tells a broker little.
  private long spreadMs() {
    int count = sessions.count();
    if (count <= FEW_SESSIONS) {
      return 0;
    }
    long rounded = 2L * Integer.highestOneBit(count - 1);
    return Math.min(rounded * Timeouts.SPREAD_PER_BROKER_MS, Timeouts.MAX_SPREAD_MS);
  }

  /// Spare tunnels must not keep further brokers out. The two thresholds differ, because each
  /// change can cost a handshake for each broker.
  private boolean forbidsSpare() {
    forbidsSpare = sessions.inUse() * (forbidsSpare ? 3L : 2L) >= limit.withoutReserve();
    return forbidsSpare;
  }
}
