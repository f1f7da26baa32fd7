package org.beaconrelay.perf.plan;

import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.beaconrelay.perf.results.Figure;
import org.beaconrelay.perf.results.MeasuredRun;

/// What one unit of work costs at the highest load that was measured.
///
/// At a lower load it costs more, because a process then wakes up for each operation. But only the
/// cost at saturation says where the ceiling is.
///
/// @param each seconds of CPU
/// @param load of the run that it is from
/// @param runs how many there were at about that load. It is from their median
/// @param isPublished whether it comes with Beacon, instead of from the user's measurements
record Cost(Work work, double each, double load, int runs, boolean isPublished) {
  private static final double GBIT_PER_GIB = (1L << 30) * 8 / 1e9;

  /// Runs with at least this share of the highest load count.
  private static final double HIGH_LOAD = 0.7;

  private record Point(double load, double each) {
    static final Point NONE = new Point(0, 0);

    /// Java compiles for minutes, and can take a quarter of the time meanwhile. Most brokers never
    /// get beyond that.
    Point withoutCompiler(MeasuredRun run) {
      double compiler = run.figure(Figure.COMPILER_CORES);
      return compiler > 0 && !run.part().equals(MeasuredRun.BROKER)
          ? new Point(load, each * (1 - compiler / run.figure(Figure.BUSY_CORES)))
          : this;
    }
  }

  /// @param runs of any kind
  /// @return empty if this work was not measured
  static Optional<Cost> of(Work work, List<MeasuredRun> runs, boolean isPublished) {
    List<Point> points =
        runs.stream()
            .filter(run -> run.part().equals(work.part()))
            .map(run -> point(work, run).withoutCompiler(run))
            .filter(point -> point.load() > 0 && point.each() > 0)
            .toList();
    double highest = points.stream().mapToDouble(Point::load).max().orElse(0);
    List<Point> high =
        points.stream()
            .filter(point -> point.load() >= HIGH_LOAD * highest)
            .sorted(Comparator.comparingDouble(Point::each))
            .toList();
    return high.stream()
        .skip(high.size() / 2)
        .findFirst()
        .map(median -> new Cost(work, median.each(), median.load(), high.size(), isPublished));
  }

  private static Point point(Work work, MeasuredRun run) {
    Demand mixed = Demand.ofMixed(run.settings());
    if (mixed.parts().keySet().equals(Set.of(work))) {
      // A stored result can have runs that have not reached their rate.
      double reached = run.figures().getOrDefault(Figure.PER_SECOND, mixed.of(work));
      return new Point(reached, run.figure(Figure.BUSY_CORES) / reached);
    }
    if (!isMeasuredBy(work, run.settings())) {
      return Point.NONE;
    }
    return switch (work) {
      case PAIRINGS, MESSAGES, RELAY_TUNNELS, BRIDGE_TUNNELS, BRIDGE_REQUESTS, BROKER_REQUESTS ->
          new Point(run.figure(Figure.PER_SECOND), run.figure(Figure.CPU_EACH) / 1e6);
      case BULK, BRIDGE_BULK, BROKER_BULK ->
          new Point(
              run.figure(Figure.GIB_PER_SECOND) * GBIT_PER_GIB,
              run.figure(Figure.CPU_PER_GIB) / GBIT_PER_GIB);
    };
  }

  private static boolean isMeasuredBy(Work work, Map<String, String> scenario) {
    String load = scenario.getOrDefault("load", "");
    return switch (work) {
      case PAIRINGS ->
          load.equals("pairing")
              || (load.equals("requests") && "new".equals(scenario.get("connections")));
      case MESSAGES -> load.equals("messages") || load.equals("saturation");
      case BULK, BRIDGE_BULK, BROKER_BULK -> load.equals("bulk");
      case RELAY_TUNNELS, BRIDGE_TUNNELS -> load.equals(Calibration.TUNNELS);
      case BRIDGE_REQUESTS, BROKER_REQUESTS -> load.equals("requests");
    };
  }

  /// The cores that were busy while it was measured.
  double busyCores() {
    return each * load;
  }
}
