package org.beaconrelay.perf.plan;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import org.beaconrelay.perf.results.Figure;
import org.beaconrelay.perf.results.FigureSpread;
import org.beaconrelay.perf.results.MeasuredRun;
import org.beaconrelay.perf.results.Section;
import org.beaconrelay.perf.results.Section.Block;
import org.beaconrelay.perf.results.TextTable;

/// Compares the costs with mixed loads that they are not based on.
final class Checks {
  private static final double CPU_TOLERANCE = 0.25;

  /// What was calculated for a load, and all its runs.
  private record Check(List<MeasuredRun> runs, double busyCores) {
    FigureSpread measured(Figure figure) {
      return FigureSpread.of(runs.stream().map(run -> run.figure(figure)).toList());
    }

    double error() {
      return busyCores / measured(Figure.BUSY_CORES).median() - 1;
    }
  }

  private final List<Check> checks;

  /// @param runs those with the same settings count as one load. Only mixed ones count
  Checks(List<MeasuredRun> runs, Costs costs) {
    checks =
        runs.stream()
            .filter(Checks::isMixed)
            .collect(
                Collectors.groupingBy(
                    MeasuredRun::settings, LinkedHashMap::new, Collectors.toList()))
            .entrySet()
            .stream()
            .map(load -> new Check(load.getValue(), costs.busyCores(Demand.ofMixed(load.getKey()))))
            .toList();
  }

  private static boolean isMixed(MeasuredRun run) {
    return Demand.ofMixed(run.settings()).parts().size() > 1 && run.figure(Figure.BUSY_CORES) > 0;
  }

  /// @return none if there is nothing to compare with
  List<Section> sections() {
    if (checks.isEmpty()) {
      return List.of();
    }
    TextTable table =
        new TextTable(
            List.of(
                "messages/s",
                "pairings/s",
                "Mbit/s",
                "busy cores",
                "measured",
                "error",
                "measured p99, us",
                "steal, %"));
    checks.forEach(check -> table.add(row(check)));
    String text =
        """
        Calculated CPU time beside %d loads that it is not based on: %d are within %.0f %%. A load that \
        was measured several times counts with its median. Far below saturation, a relay needs more \
        than is calculated, because it wakes up for each message.\
        """
            .formatted(
                checks.size(),
                checks.stream().filter(check -> Math.abs(check.error()) <= CPU_TOLERANCE).count(),
                100 * CPU_TOLERANCE);
    return List.of(new Section("How well it predicts", Block.paragraph(text), Block.table(table)));
  }

  private static List<String> row(Check check) {
    Map<String, String> load = check.runs().getFirst().settings();
    return List.of(
        load.getOrDefault("messages", ""),
        load.getOrDefault("pairings", ""),
        load.getOrDefault("mbit", ""),
        Figure.BUSY_CORES.format(check.busyCores()),
        check.measured(Figure.BUSY_CORES).format(Figure.BUSY_CORES::format),
        String.format(Locale.ROOT, "%+.0f %%", 100 * check.error()),
        Figure.P99_TYPICAL.format(check.measured(Figure.P99_TYPICAL).median()),
        Figure.STOLEN.format(check.measured(Figure.STOLEN).max()));
  }
}
