package org.beaconrelay.perf.plan;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.ToDoubleFunction;
import java.util.stream.Collectors;
import org.beaconrelay.perf.load.Scenario;
import org.beaconrelay.perf.results.Figure;
import org.beaconrelay.perf.results.FigureSpread;
import org.beaconrelay.perf.results.MeasuredRun;
import org.beaconrelay.perf.results.TextTable;

/// Compares predictions with mixed loads that they are not based on.
final class Checks {
  private static final double CPU_TOLERANCE = 0.15;
  private static final double LATENCY_TOLERANCE = 0.35;

  /// What was predicted for a run, and what it measured.
  private record Check(MeasuredRun run, double busyCores, double latencyUs) {
    double measuredCores() {
      return run.figure(Figure.BUSY_CORES);
    }

    double cpuError() {
      return busyCores / measuredCores() - 1;
    }

    double latencyError() {
      return latencyUs / Latency.measuredUs(run) - 1;
    }
  }

  private final List<Check> checks = new ArrayList<>();

  /// @param runs with `load=mixed`
  Checks(List<MeasuredRun> runs, Costs costs, Latency latency) {
    for (MeasuredRun run : runs) {
      double cores = costs.busyCores(Demand.ofMixed(run.settings()));
      double ofRelay = Double.parseDouble(run.settings().getOrDefault("relay-cores", "1"));
      checks.add(new Check(run, cores, latency.atUs(cores / ofRelay)));
    }
  }

  Section section() {
    TextTable table =
        new TextTable(
            List.of(
                "messages/s",
                "pairings/s",
                "Mbit/s",
                "busy cores",
                "measured",
                "error",
                "p99, us",
                "measured",
                "error",
                "steal, %"));
    for (Check check : checks) {
      Map<String, String> load = check.run().settings();
      table.add(
          List.of(
              load.getOrDefault("messages", ""),
              load.getOrDefault("pairings", ""),
              load.getOrDefault("mbit", ""),
              "%.3f".formatted(check.busyCores()),
              "%.3f".formatted(check.measuredCores()),
              percent(check.cpuError()),
              "%.0f".formatted(check.latencyUs()),
              "%.0f".formatted(Latency.measuredUs(check.run())),
              percent(check.latencyError()),
              check.run().figures().containsKey(Figure.STOLEN)
                  ? Figure.STOLEN.format(check.run().figure(Figure.STOLEN))
                  : ""));
    }
    return new Section(
        "How well it predicts",
        """
        Predictions beside %d loads that they are not based on: the CPU time of %d is within %.0f %%, \
        and the latency of %d within %.0f %%. Measured again, the same loads differ by %s in CPU time \
        and %s in latency (median):\
        """
            .formatted(
                checks.size(),
                within(Check::cpuError, CPU_TOLERANCE),
                100 * CPU_TOLERANCE,
                within(Check::latencyError, LATENCY_TOLERANCE),
                100 * LATENCY_TOLERANCE,
                noise(Check::measuredCores),
                noise(check -> Latency.measuredUs(check.run()))),
        table);
  }

  private static String percent(double error) {
    return String.format(Locale.ROOT, "%+.0f %%", 100 * error);
  }

  private long within(ToDoubleFunction<Check> error, double tolerance) {
    return checks.stream()
        .filter(check -> Math.abs(error.applyAsDouble(check)) <= tolerance)
        .count();
  }

  /// By how much measurements of the same load differ.
  private String noise(ToDoubleFunction<Check> figure) {
    List<Double> factors =
        checks.stream()
            .collect(Collectors.groupingBy(check -> check.run().settings()))
            .values()
            .stream()
            .filter(same -> same.size() > 1)
            .map(same -> FigureSpread.of(same.stream().map(figure::applyAsDouble).toList()))
            .map(spread -> spread.max() / spread.min() - 1)
            .toList();
    return factors.isEmpty()
        ? "an unknown amount"
        : "%.0f %%".formatted(100 * FigureSpread.of(factors).median());
  }

  /// Whether a run had messages beside other kinds of load.
  static boolean isMixed(MeasuredRun run) {
    Set<Scenario.Kind> kinds = Demand.ofMixed(run.settings()).parts().keySet();
    return kinds.contains(Scenario.Kind.MESSAGES) && kinds.size() > 1;
  }
}
