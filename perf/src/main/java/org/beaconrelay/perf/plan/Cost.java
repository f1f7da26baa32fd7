package org.beaconrelay.perf.plan;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.beaconrelay.perf.load.Scenario;
import org.beaconrelay.perf.results.Figure;
import org.beaconrelay.perf.results.MeasuredRun;

/// What a kind of load costs a replica, as measured.
///
/// The cost of one operation falls with the rate, because a busy relay does more at each wake-up.
/// Between two measured loads, it is interpolated.
///
/// @param points by load
record Cost(Scenario.Kind kind, List<Point> points) {
  private static final double GBIT_PER_GIB = (1L << 30) * 8 / 1e9;

  /// Loads that differ by less are the same, measured again.
  private static final double SAME_LOAD = 1.1;

  /// Measurements of one load.
  ///
  /// @param all the cost of one unit in each run, sorted: seconds of CPU, or bytes of memory
  record Point(double load, List<Double> all) {
    private Point with(Point again) {
      return new Point(
          Math.max(load, again.load),
          Stream.concat(all.stream(), again.all.stream()).sorted().toList());
    }

    /// The median; of two in the middle, the higher one.
    double each() {
      return all.get(all.size() / 2);
    }
  }

  /// @param runs of any kind
  /// @return empty if this kind was not measured
  static Optional<Cost> of(Scenario.Kind kind, List<MeasuredRun> runs) {
    List<Point> measured =
        runs.stream()
            .flatMap(run -> point(kind, run).stream())
            .sorted((a, b) -> Double.compare(a.load(), b.load()))
            .toList();
    List<Point> points = new ArrayList<>();
    for (Point point : measured) {
      if (!points.isEmpty() && point.load() <= SAME_LOAD * points.getLast().load()) {
        points.add(points.removeLast().with(point));
      } else {
        points.add(point);
      }
    }
    return points.isEmpty() ? Optional.empty() : Optional.of(new Cost(kind, points));
  }

  /// @return empty if the run had another load, or if the process of the relay could not be seen
  private static Optional<Point> point(Scenario.Kind kind, MeasuredRun run) {
    Demand mixed = Demand.ofMixed(run.settings());
    if (mixed.parts().keySet().equals(Set.of(kind))) {
      return point(mixed.of(kind), run.figure(Figure.BUSY_CORES) / mixed.of(kind));
    }
    if (!kind.toString().equals(run.settings().get("load"))) {
      return Optional.empty();
    }
    return switch (kind) {
      case PAIRING, MESSAGES ->
          point(run.figure(Figure.PER_SECOND), run.figure(Figure.CPU_EACH) / 1e6);
      case BULK ->
          point(
              run.figure(Figure.GIB_PER_SECOND) * GBIT_PER_GIB,
              run.figure(Figure.CPU_PER_GIB) / GBIT_PER_GIB);
      case WAITING, IDLE ->
          point(
              run.figure(Figure.LINKS),
              Math.max(0, run.figure(Figure.PROCESS_MEMORY_EACH))
                  + run.figure(Figure.KERNEL_MEMORY_EACH));
      case SATURATION, MIXED, REQUESTS, TRANSFERS, BUSY, ACCOUNTING -> Optional.empty();
    };
  }

  private static Optional<Point> point(double load, double each) {
    return each == 0 ? Optional.empty() : Optional.of(new Point(load, List.of(each)));
  }

  boolean isMemory() {
    return kind == Scenario.Kind.WAITING || kind == Scenario.Kind.IDLE;
  }

  /// How often each load was measured, at least.
  int runs() {
    return points.stream().mapToInt(point -> point.all().size()).min().orElse(0);
  }

  double measuredUpTo() {
    return points.getLast().load();
  }

  double of(double load) {
    return load == 0 ? 0 : load * each(load);
  }

  /// The cost of one unit at this load.
  double each(double load) {
    for (int i = 1; i < points.size() && load > points.getFirst().load(); i++) {
      Point below = points.get(i - 1);
      Point above = points.get(i);
      if (load <= above.load()) {
        double share = Math.log(load / below.load()) / Math.log(above.load() / below.load());
        return below.each() * Math.pow(above.each() / below.each(), share);
      }
    }
    return (load > points.getFirst().load() ? points.getLast() : points.getFirst()).each();
  }

  /// The highest measurement of a load divided by the lowest.
  double spread() {
    return points.stream()
        .mapToDouble(point -> point.all().getLast() / point.all().getFirst())
        .max()
        .orElse(1);
  }
}
