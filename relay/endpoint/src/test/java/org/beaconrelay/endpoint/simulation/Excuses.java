package org.beaconrelay.endpoint.simulation;

import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import org.beaconrelay.endpoint.machine.CallerRefusal;
import org.beaconrelay.endpoint.machine.ResetReason;

/// The resets, refusals and tunnel errors that the manual allows after the faults of a world. Any
/// other one breaks invariant 2.
final class Excuses {
  private final Timeline time;
  private final Set<ResetReason> resets = EnumSet.noneOf(ResetReason.class);
  private final Set<CallerRefusal> refusals = EnumSet.noneOf(CallerRefusal.class);
  private final List<String> tunnelProblems = new ArrayList<>();

  Excuses(Timeline time) {
    this.time = time;
  }

  Excuses allow(ResetReason... reasons) {
    resets.addAll(List.of(reasons));
    return this;
  }

  Excuses allow(CallerRefusal... reasons) {
    refusals.addAll(List.of(reasons));
    return this;
  }

  /// Allows an endpoint to end a tunnel for a reason with this text.
  Excuses allowEndOfTunnel(String text) {
    tunnelProblems.add(text);
    return this;
  }

  void allowAll() {
    allow(ResetReason.values()).allow(CallerRefusal.values()).allowEndOfTunnel("");
  }

  void checkReset(SimProcess by, ResetReason reason) {
    time.require(resets.contains(reason), by, "resets a connection without cause:", reason);
  }

  void checkRefusal(SimProcess by, CallerRefusal reason) {
    time.require(refusals.contains(reason), by, "refuses a caller without cause:", reason);
  }

  /// No honest peer breaks the protocol.
  void checkProblem(SimProcess by, String problem) {
    time.require(
        !problem.startsWith("ended a tunnel")
            || tunnelProblems.stream().anyMatch(problem::contains),
        by,
        problem);
  }
}
