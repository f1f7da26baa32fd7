package org.beaconrelay.perf.plan;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.beaconrelay.perf.load.LoadedChain;
import org.beaconrelay.perf.results.Figure;
import org.beaconrelay.perf.results.MeasuredRun;

/// The cost of one unit of work at the highest load that was measured.
///
/// @param each seconds of CPU
/// @param load of the run that it is from
/// @param runs how many there were at about that load. It is from their median
record Cost(Work work, double each, double load, int runs, Source source, TrafficKind traffic) {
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

  /// From the most realistic traffic that these files have.
  ///
  /// @return empty if this work was not measured
  static Optional<Cost> of(Work work, List<Source> sources) {
    List<Cost> all = new ArrayList<>();
    for (Source source : sources) {
      for (MeasuredRun run : source.runs()) {
        Point point = point(work, run).withoutCompiler(run);
        if (point.load() > 0 && point.each() > 0) {
          all.add(new Cost(work, point.each(), point.load(), 1, source, TrafficKind.of(run)));
        }
      }
    }
    return all.stream()
        .map(Cost::traffic)
        .min(Comparator.naturalOrder())
        .map(best -> median(all.stream().filter(cost -> cost.traffic == best).toList()));
  }

  private static Cost median(List<Cost> all) {
    double highest = all.stream().mapToDouble(Cost::load).max().orElseThrow();
    List<Cost> high =
        all.stream()
            .filter(cost -> cost.load >= HIGH_LOAD * highest)
            .sorted(Comparator.comparingDouble(Cost::each))
            .toList();
    Cost median = high.get(high.size() / 2);
    return new Cost(
        median.work, median.each, median.load, high.size(), median.source, median.traffic);
  }

  private static Point point(Work work, MeasuredRun run) {
    if (!run.part().equals(work.part()) || TrafficKind.isOfSimulatedBrokers(run)) {
      return Point.NONE;
    }
    Demand mixed = Demand.ofMixed(run.settings());
    if (mixed.parts().keySet().equals(Set.of(work))) {
      // A stored result can have runs that have not reached their rate.
      double reached = run.figures().getOrDefault(Figure.PER_SECOND, mixed.of(work));
      return new Point(reached, run.figure(Figure.BUSY_CORES) / reached);
    }
    if (!isMeasuredBy(work, run.settings())) {
      return Point.NONE;
    }
    int parts = work == Work.MESSAGES && isChain(run.settings()) ? Fleet.MESSAGES_PER_REQUEST : 1;
    return switch (work) {
      case PAIRINGS, MESSAGES, BRIDGE_TUNNELS, BRIDGE_REQUESTS, BROKER_REQUESTS ->
          new Point(
              run.figure(Figure.PER_SECOND) * parts, run.figure(Figure.CPU_EACH) / 1e6 / parts);
      case BULK, BRIDGE_BULK, BROKER_BULK ->
          new Point(
              run.figure(Figure.GIB_PER_SECOND) * Demand.GBIT_PER_GIB,
              run.figure(Figure.CPU_PER_GIB) / Demand.GBIT_PER_GIB);
    };
  }

  static boolean isChain(Map<String, String> scenario) {
    return "chain".equals(scenario.get("load"));
  }

  /// A chain with both requests and bulk data has the cost of neither among its figures.
  private static boolean isMeasuredBy(Work work, Map<String, String> scenario) {
    String load = scenario.getOrDefault("load", "");
    return switch (work) {
      case PAIRINGS ->
          load.equals(LoadedChain.TUNNELS)
              || load.equals("pairing")
              || (load.equals("requests") && "new".equals(scenario.get("connections")));
      case MESSAGES -> isChain(scenario) || load.equals("messages") || load.equals("saturation");
      case BULK, BRIDGE_BULK, BROKER_BULK -> isChain(scenario) || load.equals("bulk");
      case BRIDGE_TUNNELS -> load.equals(LoadedChain.TUNNELS);
      case BRIDGE_REQUESTS, BROKER_REQUESTS -> isChain(scenario) || load.equals("requests");
    };
  }

  boolean isPublished() {
    return source.isPublished();
  }
}
