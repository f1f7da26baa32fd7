package org.beaconrelay.endpoint.bridge.plan;

import java.util.HashSet;
import java.util.Set;
import org.beaconrelay.endpoint.machine.Alarm;
import org.beaconrelay.endpoint.machine.Timeouts;
import org.beaconrelay.endpoint.tunnel.BridgeNotice;
import org.beaconrelay.endpoint.tunnel.shared.SharedBridgeTunnel;

/// Tells each broker whether the bridge is full for it, and which services cannot be reached. So a
/// broker with several bridges need not try this one first.
///
/// **Thread:** the loop of the plan.
final class Notices {
  private final BridgePlan plan;
  private final Alarm alarm;
  private final Set<String> unreachable = new HashSet<>();
  private long toldMs = Alarm.LONG_AGO;

  Notices(BridgePlan plan) {
    this.plan = plan;
    this.alarm = new Alarm(plan.loop, this::tellAll);
  }

  void onService(String name, boolean isReachable) {
    if (isReachable ? unreachable.remove(name) : unreachable.add(name)) {
      onChange();
    }
  }

  /// Changes are collected: at its limit, a bridge becomes full again with each connection.
  void onChange() {
    alarm.addDeadline(Math.max(plan.loop.nowMs(), toldMs + Timeouts.NOTICE_MS));
  }

  private void tellAll(long nowMs) {
    toldMs = nowMs;
    plan.guests.all().forEach(this::tell);
  }

  /// Sends a notice if the broker does not know it yet. It names only services that it may use.
  void tell(Guest guest) {
    if (guest.isAdmitted() && guest.tunnel() instanceof SharedBridgeTunnel tunnel) {
      BridgeNotice notice =
          new BridgeNotice(!plan.rooms.hasRoomFor(guest.quota()), guest.services.only(unreachable));
      if (!notice.equals(guest.notice)) {
        guest.notice = notice;
        tunnel.tell(notice);
      }
    }
  }
}
