package org.beaconrelay.endpoint.broker.plan;

import java.util.List;
import java.util.random.RandomGenerator;
import org.beaconrelay.endpoint.machine.Alarm;
import org.beaconrelay.endpoint.machine.Timeouts;

/// Delays background dials: those that no caller or connection waits for. A restart makes all
/// brokers want them at the same moment, and they would hold up the brokers that have no tunnel at
/// all.
///
/// A broker waits for a random part of the *spread* that its bridges ask for. Then it begins all
/// its background dials, also those that follow from the first ones.
///
/// **Thread:** the loop of the plan.
final class DialJitter {

  private static final int SPREADS_BETWEEN_SEARCHES = 8;

  private final RandomGenerator random;
  private final Alarm alarm;
  private volatile long spreadMs;
  private long opensMs = Alarm.LONG_AGO;

  /// @param alarm makes the plan reconcile
  DialJitter(RandomGenerator random, Alarm alarm) {
    this.random = random;
    this.alarm = alarm;
  }

  /// Without any tunnel, the last wish of the bridges still holds: their other brokers are there.
  void onReports(List<BridgeReport> bridges) {
    spreadMs =
        bridges.stream()
            .filter(bridge -> bridge.tunnels() > 0)
            .mapToLong(bridge -> bridge.fleet().spreadMs())
            .max()
            .orElse(spreadMs);
  }

  /// 0 if the bridges can serve all their brokers at once. Any thread.
  long spreadMs() {
    return spreadMs;
  }

  /// The time between searches for further bridges or nearer relays, which rarely find any.
  long searchIntervalMs() {
    return Math.min(SPREADS_BETWEEN_SEARCHES * spreadMs, Timeouts.MAX_SPREAD_MS);
  }

  /// Whether a background dial may begin. Ask only if one is wanted: the first question begins the
  /// wait.
  boolean allowsDial(long nowMs) {
    if (spreadMs == 0) {
      return true;
    }
    if (nowMs >= opensMs + Timeouts.THREE_RELAYS_MS) {
      opensMs = nowMs + random.nextLong(spreadMs);
    }
    alarm.addDeadline(nowMs < opensMs ? opensMs : Alarm.NEVER);
    return nowMs >= opensMs;
  }
}
