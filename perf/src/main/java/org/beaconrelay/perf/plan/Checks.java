package org.beaconrelay.perf.plan;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import org.beaconrelay.perf.results.Figure;
import org.beaconrelay.perf.results.FigureSpread;
import org.beaconrelay.perf.results.MeasuredRun;
import org.beaconrelay.perf.results.Section;
import org.beaconrelay.perf.results.Section.Block;
import org.beaconrelay.perf.results.TextTable;

/// Compares the costs with loads that they are not based on.
final class Checks {
  private static final double CPU_TOLERANCE = 0.25;

  /// The cores that were calculated for a load at one role, and the cores that its runs have
  /// measured.
  record Check(
      String part,
      String load,
      double calculatedCores,
      FigureSpread measuredCores,
      double stealPercent) {
    private double error() {
      return calculatedCores / measuredCores.median() - 1;
    }
  }

  final List<Check> all;

  /// @param runs runs with the same settings count as one load. Only runs of a chain and mixed runs
  ///   count
  Checks(List<MeasuredRun> runs, Costs costs) {
    all =
        runs.stream()
            .filter(run -> run.figure(Figure.BUSY_CORES) > 0 && !demand(run).isEmpty())
            .filter(run -> !TrafficKind.isOfSimulatedBrokers(run))
            .collect(
                Collectors.groupingBy(
                    run -> List.of(run.settings(), run.part()),
                    LinkedHashMap::new,
                    Collectors.toList()))
            .values()
            .stream()
            .map(same -> check(same, costs))
            .toList();
  }

  private static Check check(List<MeasuredRun> runs, Costs costs) {
    Demand load = demand(runs.getFirst());
    return new Check(
        runs.getFirst().part(),
        Amounts.of(load),
        costs.busyCores(load),
        FigureSpread.of(runs.stream().map(run -> run.figure(Figure.BUSY_CORES)).toList()),
        runs.stream().mapToDouble(run -> run.figure(Figure.STOLEN)).max().orElseThrow());
  }

  private static Demand demand(MeasuredRun run) {
    if (!Cost.isChain(run.settings())) {
      return Demand.ofMixed(run.settings());
    }
    double requests = run.figure(Figure.PER_SECOND);
    return Demand.ofTraffic(
        run.part(),
        requests,
        run.figure(Figure.GIB_PER_SECOND) * Demand.GBIT_PER_GIB
            + requests * 2 * TrafficKind.number(run.settings(), "size") * Byte.SIZE / 1e9);
  }

  /// @return none if there is nothing to compare with
  List<Section> sections() {
    if (all.isEmpty()) {
      return List.of();
    }
    TextTable table =
        new TextTable(List.of("part", "load", "busy cores", "measured", "error", "steal, %"));
    all.forEach(check -> table.add(row(check)));
    String text =
        """
        Calculated CPU time beside %d loads that it is not based on: %d are within %.0f %%. A load that \
        was measured several times counts with its median. At a low load, and while Java compiles, a \
        process needs more than is calculated. Without tunnels, a relay needs less.\
        """
            .formatted(
                all.size(),
                all.stream().filter(check -> Math.abs(check.error()) <= CPU_TOLERANCE).count(),
                100 * CPU_TOLERANCE);
    return List.of(new Section("How well it predicts", Block.paragraph(text), Block.table(table)));
  }

  private static List<String> row(Check check) {
    return List.of(
        check.part(),
        check.load(),
        Figure.BUSY_CORES.format(check.calculatedCores()),
        check.measuredCores().format(Figure.BUSY_CORES::format),
        String.format(Locale.ROOT, "%+.0f %%", 100 * check.error()),
        Figure.STOLEN.format(check.stealPercent()));
  }
}
