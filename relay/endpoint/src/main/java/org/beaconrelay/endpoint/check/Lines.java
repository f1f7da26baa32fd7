package org.beaconrelay.endpoint.check;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.beaconrelay.endpoint.check.Line.Status;

/// Collects the lines of a section. The time of each is that since the one before.
///
/// **Thread:** confined to that of the check, which is interrupted when its time is up.
final class Lines {
  private final List<Line> lines = new ArrayList<>();
  private long sinceNs = System.nanoTime();

  void ok(Hop hop, String result) {
    add(hop, "", Status.OK, result, "");
  }

  /// Adds a hop that works, and leaves its time to the next line: one answer has ended both.
  void addUntimed(Hop hop, String result) {
    lines.add(new Line(hop, "", Status.OK, 0, result, ""));
  }

  void warn(Hop hop, String result, String advice) {
    add(hop, "", Status.WARN, result, advice);
  }

  void fail(BrokenHop broken) {
    fail("", broken);
  }

  void fail(String service, BrokenHop broken) {
    if (Thread.currentThread().isInterrupted()) {
      add(broken.hop, service, Status.FAIL, "no answer before the time was up", "Raise --timeout");
    } else {
      add(broken.hop, service, Status.FAIL, broken.problem, broken.advice);
    }
  }

  /// Marks those of these hops as not tested that have no line yet.
  ///
  /// @param why the reason, which only the first one gives; may be empty
  void skipRest(List<Hop> planned, String why) {
    String reason = why;
    for (Hop hop : planned) {
      if (lines.stream().noneMatch(line -> line.hop() == hop)) {
        add(hop, "", Status.SKIP, "not tested", reason);
        reason = "";
      }
    }
  }

  void add(Hop hop, String service, Status status, String result, String advice) {
    long nowNs = System.nanoTime();
    long timeMs = status == Status.SKIP ? 0 : TimeUnit.NANOSECONDS.toMillis(nowNs - sinceNs);
    lines.add(new Line(hop, service, status, timeMs, result, advice));
    sinceNs = nowNs;
  }

  /// Turns the line of a hop into a warning, because it has shown less than it seems to.
  void doubt(Hop hop, String result, String advice) {
    lines.replaceAll(
        line ->
            line.hop() == hop
                ? new Line(hop, "", Status.WARN, line.timeMs(), result, advice)
                : line);
  }

  /// See [Line#excused].
  void excuse(String service, String why) {
    lines.replaceAll(line -> line.service().equals(service) ? line.excused(why) : line);
  }

  List<Line> toList() {
    return List.copyOf(lines);
  }
}
