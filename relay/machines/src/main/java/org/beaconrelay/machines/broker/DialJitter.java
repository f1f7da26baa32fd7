package org.beaconrelay.machines.broker;

import java.util.List;
import java.util.random.RandomGenerator;
import org.beaconrelay.machines.Alarm;
import org.beaconrelay.machines.Timeouts;
import org.beaconrelay.machines.tunnel.FleetNotice;

/// The random delay of a broker's *background dials*. No caller or connection waits for such a
/// dial. After the restart of a relay or bridge, all brokers would make them at once, and hold up
/// the brokers that have no tunnel at all.
///
/// A broker waits for a random part of the *spread* that its bridges ask for. Then it begins all
/// its background dials, also those that follow from the first ones.
///
/// **Thread:** the loop of the plan.
final class DialJitter {

  /// With fewer, the searches of a large fleet would take much of the relays' capacity for
  /// handshakes. With more, a new bridge or nearer relay would stay unused for longer.
  private static final int SPREADS_BETWEEN_SEARCHES = 8;

  /// Well below the time for which a full bridge keeps the place of a broker.
  private static final long MAX_DEFERRAL_MS = Timeouts.RESUME_MS / 2;

  private final RandomGenerator random;
  private final Alarm alarm;
  private volatile long spreadMs;
  private long opensMs = Alarm.LONG_AGO;
  private volatile long deferredUntilMs = Alarm.LONG_AGO;

  /// @param alarm makes the plan reconcile
  DialJitter(RandomGenerator random, Alarm alarm) {
    this.random = random;
    this.alarm = alarm;
  }

  /// Takes the longest spread that a connected bridge asks for. Without any tunnel, the last value
  /// stays, because the other brokers still exist.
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

  /// A relay or bridge stops, so all its brokers need new tunnels. Brokers without callers spread
  /// their dials over the time that the bridge needs for them anyway. Then a caller meets no queue.
  void onPlannedStop(long nowMs) {
    if (spreadMs > 0 && !defersDials(nowMs)) {
      long maxDeferralMs = Math.min(spreadMs / FleetNotice.HEADROOM, MAX_DEFERRAL_MS);
      deferredUntilMs = nowMs + random.nextLong(maxDeferralMs + 1);
    }
  }

  void endDeferral() {
    deferredUntilMs = Alarm.LONG_AGO;
  }

  /// Whether the broker dials only for a caller at the moment, even if it has no tunnel. Any
  /// thread.
  boolean defersDials(long nowMs) {
    return nowMs < deferredUntilMs;
  }

  /// Whether the broker may dial a tunnel that is ready for later callers.
  boolean allowsIdleTunnel(long nowMs) {
    alarm.addDeadline(defersDials(nowMs) ? deferredUntilMs : Alarm.NEVER);
    return !defersDials(nowMs);
  }

  /// Whether a background dial may begin. Call it only if one is wanted: the first call starts the
  /// delay.
  boolean allowsDial(long nowMs) {
    if (spreadMs == 0) {
      return true;
    }
    if (nowMs >= opensMs + Timeouts.THREE_RELAYS_MS) {
      opensMs = Math.max(nowMs + random.nextLong(spreadMs), deferredUntilMs);
    }
    alarm.addDeadline(nowMs < opensMs ? opensMs : Alarm.NEVER);
    return nowMs >= opensMs;
  }
}
