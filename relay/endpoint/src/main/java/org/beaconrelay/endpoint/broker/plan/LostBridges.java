package org.beaconrelay.endpoint.broker.plan;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import org.beaconrelay.endpoint.machine.Alarm;
import org.beaconrelay.endpoint.machine.Timeouts;
import org.beaconrelay.protocol.BridgeList;
import org.beaconrelay.protocol.BridgeTag;

/// Tells a busy bridge from one that is gone, while connections wait for it and another bridge
/// answers. Brokers queue for both, but a relay lists only the busy one.
///
/// **Thread:** the loop of the plan.
final class LostBridges {
  /// How often the relays are asked. They list a dead bridge for 10 s after its last link.
  private static final long CHECK_MS = Timeouts.BRIDGE_GONE_MS - Timeouts.SEARCH_MS;

  private enum Verdict {
    /// The relays were asked, and no answer has settled it yet.
    UNKNOWN,
    /// It had a tunnel since the last check, or a list has named it.
    PRESENT,
    /// A list lacks it, but a relay is about to say whether its brokers queue.
    SUSPECT,
    MISSING
  }

  private static final class Row {
    final long sinceMs;
    long checkMs;
    Verdict verdict = Verdict.PRESENT;

    Row(long nowMs) {
      this.sinceMs = nowMs;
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

  void onListed(BridgeList list, long nowMs) {
    rows.forEach(
        (tag, row) -> {
          if (list.tags().contains(tag)) {
            row.verdict = Verdict.PRESENT;
          } else if (row.verdict == Verdict.UNKNOWN || row.verdict == Verdict.SUSPECT) {
            boolean isEvidence = list.hasQueue() || nowMs - row.sinceMs >= Timeouts.RESUME_MS;
            row.verdict = isEvidence ? Verdict.MISSING : judgeByDials(tag, nowMs);
          }
        });
  }

  /// For a bridge that a list lacks. An earlier relay lists no busy bridge, so only time ends the
  /// wait in its queue.
  private Verdict judgeByDials(int tag, long nowMs) {
    Predicate<Dial> isHeldUp = dial -> dial.tag().equals(BridgeTag.of(tag)) && dial.mayBeHeldUp();
    if (dials.runs(isHeldUp.and(dial -> dial.state != Dial.State.ANNOUNCING))) {
      return Verdict.UNKNOWN;
    }
    // A relay that is overdue may hang.
    return dials.runs(isHeldUp.and(dial -> nowMs < dial.headStartEndMs))
        ? Verdict.SUSPECT
        : Verdict.MISSING;
  }

  /// The relay at which the broker queues for a bridge may be the only one that lists it, and is
  /// slow to answer. Together with the search, it gets [Timeouts#MAX_ANSWER_MS].
  private boolean awaitsListOfBusyRelay(int tag, Row row, long nowMs) {
    long askedMs = row.checkMs - CHECK_MS;
    long dueMs = askedMs + Timeouts.MAX_ANSWER_MS - Timeouts.SEARCH_MS;
    boolean awaits =
        nowMs < dueMs
            && dials.runs(
                dial ->
                    dial.isQueued
                        && dial.tag().equals(BridgeTag.of(tag))
                        && dials.awaitsListOf(dial.route()));
    alarm.addDeadline(awaits ? dueMs : Alarm.NEVER);
    return awaits;
  }

  /// @param loop for the links
  /// @param connected the bridges to which there is a tunnel
  Reach reconcile(
      LoopSessions loop, List<BridgeReport> bridges, Set<Integer> connected, long nowMs) {
    List<Integer> lost =
        connected.isEmpty()
            ? List.of()
            : bridges.stream()
                .filter(bridge -> bridge.tunnels() == 0 && bridge.connections() > 0)
                .map(BridgeReport::tag)
                .toList();
    rows.keySet().retainAll(lost);
    Set<Integer> missing = new HashSet<>();
    for (int tag : lost) {
      Row row = rows.computeIfAbsent(tag, _ -> new Row(nowMs));
      if (row.verdict == Verdict.SUSPECT) {
        row.verdict = judgeByDials(tag, nowMs);
      }
      if (nowMs >= row.checkMs && dials.askForLists(loop, true, nowMs)) {
        row.checkMs = nowMs + CHECK_MS;
        row.verdict = row.verdict == Verdict.MISSING ? Verdict.MISSING : Verdict.UNKNOWN;
      }
      alarm.addDeadline(row.checkMs > nowMs ? row.checkMs : Alarm.NEVER);
      if (row.verdict == Verdict.MISSING && !awaitsListOfBusyRelay(tag, row, nowMs)) {
        missing.add(tag);
      }
    }
    return new Reach(connected, dials.busyTags(), missing);
  }
}
