package org.beaconrelay.endpoint.check;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.beaconrelay.endpoint.check.Line.Status;

/// The lines of a section while it is tested. Each line records the time since the previous one.
///
/// **Thread:** confined to that of the check, which is interrupted when its time is up.
final class Lines {
  private final List<Line> lines = new ArrayList<>();
  private long sinceNs = System.nanoTime();
  private String bridge = "";

  /// The index of the first line of the current bridge.
  private int firstOfBridge;

  /// The next lines are about another bridge.
  ///
  /// @param tag see [Line#bridge]
  void beginBridge(String tag) {
    bridge = tag;
    firstOfBridge = lines.size();
  }

  String bridge() {
    return bridge;
  }

  /// The lines since [#beginBridge].
  List<Line> ofBridge() {
    return List.copyOf(lines.subList(firstOfBridge, lines.size()));
  }

  boolean has(PathHop hop) {
    return lines.stream().anyMatch(line -> line.hop() == hop);
  }

  void ok(PathHop hop, String result) {
    add(hop, "", Status.OK, result, "");
  }

  void warn(PathHop hop, String result, String advice) {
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
  void skipRest(List<PathHop> planned, String why) {
    skip(planned.stream().filter(hop -> !has(hop)).toList(), why);
  }

  /// The same for the current bridge.
  void skipRestOfBridge(List<PathHop> planned, String why) {
    List<PathHop> done = ofBridge().stream().map(Line::hop).toList();
    skip(planned.stream().filter(hop -> !done.contains(hop)).toList(), why);
  }

  private void skip(List<PathHop> hops, String why) {
    String reason = why;
    for (PathHop hop : hops) {
      add(hop, "", Status.SKIP, "not tested", reason);
      reason = "";
    }
  }

  void add(PathHop hop, String service, Status status, String result, String advice) {
    long nowNs = System.nanoTime();
    long timeMs = status == Status.SKIP ? 0 : TimeUnit.NANOSECONDS.toMillis(nowNs - sinceNs);
    lines.add(new Line(hop, bridge, service, status, timeMs, result, advice));
    sinceNs = nowNs;
  }

  /// Turns the current bridge's line of a hop into a warning, because its test was incomplete.
  void doubt(PathHop hop, String result, String advice) {
    lines
        .subList(firstOfBridge, lines.size())
        .replaceAll(line -> line.hop() == hop ? line.with(Status.WARN, result, advice) : line);
  }

  List<Line> toList() {
    return List.copyOf(lines);
  }
}
