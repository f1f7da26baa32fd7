package org.beaconrelay.machines.broker;

import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.beaconrelay.machines.Alarm;
import org.beaconrelay.machines.Route;
import org.beaconrelay.machines.Timeouts;
import org.beaconrelay.protocol.BridgeTag;

/// The diagnosis for a broker without a tunnel. It tells the plan whether a pending dial can still
/// succeed, and tells the operator why there is no tunnel.
///
/// **Thread:** the loop of the plan.
///
/// @param running a view of the dials in progress
record DialOutlook(Set<Dial> running, Routes routes, DialProblems problems) {
  /// Whether no dial runs, and none can begin before this time.
  boolean isHopelessUntil(long ms) {
    return running.isEmpty() && routes.arePausedUntil(ms);
  }

  /// The routes at which a dial has waited for its whole head start.
  List<Route> routesWithoutBridge(long nowMs) {
    return running.stream()
        .filter(dial -> dial.state == Dial.State.WAITING && nowMs >= dial.headStartEndMs)
        .map(Dial::route)
        .toList();
  }

  void onCallerRefused() {
    running.stream()
        .filter(dial -> dial.state != Dial.State.WAITING)
        .forEach(dial -> dial.hasOutlastedCaller = true);
  }

  private boolean isWaiting() {
    return running.stream().anyMatch(DialOutlook::waitsForAnyBridge);
  }

  /// Whether a relay has no bridge, as far as the broker can tell.
  boolean waitsWithoutQueue() {
    return running.stream().anyMatch(dial -> waitsForAnyBridge(dial) && !dial.isQueued);
  }

  private static boolean waitsForAnyBridge(Dial dial) {
    return dial.state == Dial.State.WAITING && dial.target.equals(BridgeTag.NONE);
  }

  /// The reason to report when a caller is refused.
  String problem(long nowMs) {
    return String.valueOf(cause(nowMs).getMessage());
  }

  IOException cause(long nowMs) {
    return problems.cause(isWaiting(), nowMs);
  }

  /// The reason to show in the status. The text stays the same as long as the cause does.
  String state(long nowMs) {
    return problems.state(isWaiting(), nowMs);
  }

  /// When to report that no relay has a bridge. [Alarm#NEVER] unless a link waits at each relay
  /// that can be dialled.
  long noBridgeMs(long nowMs) {
    if (!isWaiting()) {
      return Alarm.NEVER;
    }
    Set<Route> untried = new HashSet<>(routes.ready(Set.of(), nowMs));
    long latestMs = Long.MIN_VALUE;
    for (Dial dial : running) {
      if (waitsForAnyBridge(dial) && untried.remove(dial.route())) {
        latestMs = Math.max(latestMs, dial.waitingMs);
      }
    }
    return untried.isEmpty() && latestMs != Long.MIN_VALUE
        ? latestMs + Timeouts.SLOW_HANDSHAKE_MS
        : Alarm.NEVER;
  }
}
