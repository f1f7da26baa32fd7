package org.beaconrelay.perf.plan;

import java.util.ArrayList;
import java.util.LinkedHashMap;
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

  /// What was predicted for a load, and all its runs.
  private record Check(List<MeasuredRun> runs, double busyCores, double latencyUs) {
    FigureSpread measured(Figure figure) {
      return FigureSpread.of(runs.stream().map(run -> run.figure(figure)).toList());
    }

    double cpuError() {
      return busyCores / measured(Figure.BUSY_CORES).median() - 1;
    }

    double latencyError() {
      return latencyUs / measured(Figure.P99_TYPICAL).median() - 1;
    }
  }

  private final List<Check> checks = new ArrayList<>();

  /// @param runs with `load=mixed`; those with the same settings count as one load
  Checks(List<MeasuredRun> runs, Costs costs, Latency latency) {
    runs.stream()
        .collect(
            Collectors.groupingBy(MeasuredRun::settings, LinkedHashMap::new, Collectors.toList()))
        .forEach(
            (load, same) -> {
              double cores = costs.busyCores(Demand.ofMixed(load));
              double ofRelay = Double.parseDouble(load.getOrDefault("relay-cores", "1"));
              checks.add(new Check(same, cores, latency.atUs(cores / ofRelay)));
            });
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
      Map<String, String> load = check.runs().getFirst().settings();
      table.add(
          List.of(
              load.getOrDefault("messages", ""),
              load.getOrDefault("pairings", ""),
              load.getOrDefault("mbit", ""),
              "%.3f".formatted(check.busyCores()),
              check.measured(Figure.BUSY_CORES).format("%.3f"::formatted),
              percent(check.cpuError()),
              "%.0f".formatted(check.latencyUs()),
              "%.0f".formatted(check.measured(Figure.P99_TYPICAL).median()),
              percent(check.latencyError()),
              check.runs().getFirst().figures().containsKey(Figure.STOLEN)
                  ? Figure.STOLEN.format(check.measured(Figure.STOLEN).max())
                  : ""));
    }
    return new Section(
        "How well it predicts",
        """
        Predictions beside %d loads that they are not based on: the CPU time of %d is within %.0f %%, \
        and the latency of %d within %.0f %%. A load that was measured several times counts with its \
        median. Its runs typically differ by %s in CPU time and %s in latency:\
        """
            .formatted(
                checks.size(),
                within(Check::cpuError, CPU_TOLERANCE),
                100 * CPU_TOLERANCE,
                within(Check::latencyError, LATENCY_TOLERANCE),
                100 * LATENCY_TOLERANCE,
                noise(Figure.BUSY_CORES),
                noise(Figure.P99_TYPICAL)),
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
  private String noise(Figure figure) {
    List<Double> factors =
        checks.stream()
            .map(check -> check.measured(figure))
            .filter(spread -> spread.count() > 1)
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
