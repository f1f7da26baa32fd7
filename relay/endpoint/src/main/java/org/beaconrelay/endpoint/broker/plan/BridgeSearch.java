package org.beaconrelay.endpoint.broker.plan;

import org.beaconrelay.endpoint.machine.Alarm;
import org.beaconrelay.endpoint.machine.Timeouts;

/// Decides when a broker asks the relays which bridges wait: after a relay has chosen a bridge for
/// it, and from then on while callers come or a bridge is full.
///
/// **Thread:** the loop of the plan.
final class BridgeSearch {
  private final Dials dials;
  private final Alarm alarm;
  private long askedMs = Alarm.LONG_AGO;
  private long dueMs = Alarm.NEVER;

  /// @param alarm makes the plan reconcile
  BridgeSearch(Dials dials, Alarm alarm) {
    this.dials = dials;
    this.alarm = alarm;
  }

  /// Asks as soon as that is allowed.
  void askSoon() {
    dueMs = Math.min(dueMs, askedMs + Timeouts.QUICK_LIST_MS);
  }

  /// Asks unless it has done so lately.
  void askIfOlderThan(long ageMs, long nowMs) {
    if (askedMs != Alarm.LONG_AGO && nowMs - askedMs >= ageMs && dueMs > nowMs) {
      dueMs = nowMs;
      alarm.addDeadline(nowMs);
    }
  }

  /// Call it at each reconcile for as long as it should go on asking.
  void askRegularly(long nowMs) {
    askIfOlderThan(Timeouts.LIST_MS, nowMs);
    long nextMs = askedMs + Timeouts.LIST_MS;
    alarm.addDeadline(nextMs > nowMs ? nextMs : nowMs + Timeouts.LIST_MS);
  }

  /// @param loop for the links
  /// @return whether an answer can come soon
  boolean reconcile(LoopSessions loop, long nowMs) {
    if (nowMs < dueMs) {
      alarm.addDeadline(dueMs);
    } else if (dials.askForLists(loop, nowMs)) {
      askedMs = nowMs;
      dueMs = Alarm.NEVER;
    } else {
      return true;
    }
    long overdueMs = askedMs + Timeouts.QUICK_LIST_MS;
    boolean waits = nowMs < overdueMs && dials.awaitsList();
    alarm.addDeadline(waits ? overdueMs : Alarm.NEVER);
    return waits;
  }
}
