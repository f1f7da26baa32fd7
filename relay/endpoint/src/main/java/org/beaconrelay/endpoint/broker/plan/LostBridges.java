package org.beaconrelay.endpoint.broker.plan;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.beaconrelay.endpoint.machine.Alarm;
import org.beaconrelay.endpoint.machine.Timeouts;

/// Tells a busy bridge from one that is gone, while connections wait for it and another bridge
/// answers. Brokers queue for both, but a relay lists only the busy one.
///
/// **Thread:** the loop of the plan.
final class LostBridges {
  /// How often the relays are asked. They list a dead bridge for 10 s after its last link.
  private static final long CHECK_MS = Timeouts.BRIDGE_GONE_MS - Timeouts.BRIDGE_HELLO_MS;

  private enum Verdict {
    UNKNOWN,
    /// A list has named it since the last check.
    LISTED,
    MISSING
  }

  private static final class Row {
    long checkMs;
    Verdict verdict = Verdict.LISTED;

    Row(long nowMs) {
      this.checkMs = nowMs + CHECK_MS;
    }
  }

  private final Dials dials;
  private final Alarm alarm;
  private final Map<Integer, Row> rows = new HashMap<>();

  /// @param alarm makes the plan reconcile
  LostBridges(Dials dials, Alarm alarm) {
    this.dials = dials;
    this.alarm = alarm;
  }

  /// @param tags not empty
  void onListed(List<Integer> tags) {
    rows.forEach(
        (tag, row) -> {
          if (tags.contains(tag)) {
            row.verdict = Verdict.LISTED;
          } else if (row.verdict == Verdict.UNKNOWN) {
            row.verdict = Verdict.MISSING;
          }
        });
  }

  /// @param loop for the links
  /// @param connected the bridges to which there is a tunnel
  /// @return see [Reach#busy]
  Set<Integer> reconcile(
      LoopSessions loop, List<BridgeReport> bridges, Set<Integer> connected, long nowMs) {
    List<Integer> lost =
        bridges.stream()
            .filter(bridge -> bridge.tunnels() == 0 && bridge.connections() > 0)
            .map(BridgeReport::tag)
            .filter(_ -> !connected.isEmpty())
            .toList();
    rows.keySet().retainAll(lost);
    for (int tag : lost) {
      Row row = rows.computeIfAbsent(tag, _ -> new Row(nowMs));
      if (nowMs >= row.checkMs && dials.askForLists(loop, true, nowMs)) {
        row.checkMs = nowMs + CHECK_MS;
        row.verdict = row.verdict == Verdict.MISSING ? Verdict.MISSING : Verdict.UNKNOWN;
      }
      alarm.addDeadline(row.checkMs > nowMs ? row.checkMs : Alarm.NEVER);
    }
    return dials.busyTags().stream().filter(tag -> !isMissing(tag)).collect(Collectors.toSet());
  }

  private boolean isMissing(int tag) {
    Row row = rows.get(tag);
    return row != null && row.verdict == Verdict.MISSING;
  }
}
