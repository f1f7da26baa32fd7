package org.beaconrelay.perf.results;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.DoubleFunction;

/// [MeasuredRuns] as text: a table for each scenario with a column for each target. If there are
/// several relays, a second table divides the first relay's figures by each other relay's.
record RunTables(String scenario, List<MeasuredRun> runs, List<String> targets) {
  static String of(MeasuredRuns all) {
    StringBuilder text = new StringBuilder();
    all.facts().forEach((name, fact) -> text.append("%-9s%s%n".formatted(name, fact)));
    for (String scenario : all.runs().stream().map(MeasuredRun::scenario).distinct().toList()) {
      RunTables tables = of(all, scenario);
      text.append('\n').append(tables.figures()).append(tables.ratios());
    }
    return text.toString();
  }

  static RunTables of(MeasuredRuns all, String scenario) {
    List<MeasuredRun> runs =
        all.runs().stream().filter(run -> run.scenario().equals(scenario)).toList();
    return new RunTables(
        scenario, runs, runs.stream().map(MeasuredRun::target).distinct().toList());
  }

  TextTable figures() {
    TextTable table = new TextTable(row(scenario, targets));
    for (Figure figure : Figure.values()) {
      List<String> cells =
          targets.stream().map(target -> cell(figure, figure(figure, target))).toList();
      if (cells.stream().anyMatch(cell -> !cell.isEmpty())) {
        table.add(row(figure.label(), cells));
      }
    }
    return table;
  }

  private String ratios() {
    List<String> relays = new ArrayList<>(targets);
    if (relays.remove(MeasuredRun.DIRECT)
        && runs.getFirst().figures().keySet().stream().anyMatch(Figure::isTransferTime)) {
      relays.add(MeasuredRun.DIRECT);
    }
    if (relays.size() < 2 || relays.contains(MeasuredRun.CHAIN)) { // roles are no contenders
      return "";
    }
    String first = relays.getFirst();
    List<String> others = relays.subList(1, relays.size());
    TextTable table = new TextTable(row(first + " divided by", others));
    for (Figure figure : Figure.values()) {
      if (figure.isComparable() && !figure(figure, first).isEmpty()) {
        table.add(
            row(
                figure.label(),
                others.stream().map(other -> ratioCell(ratio(figure, first, other))).toList()));
      }
    }
    return "\n" + table;
  }

  private List<Double> figure(Figure figure, String target) {
    return runs.stream()
        .filter(run -> run.target().equals(target))
        .flatMap(run -> Optional.ofNullable(run.figures().get(figure)).stream())
        .toList();
  }

  /// Round by round, because the runs of a round were close to each other in time.
  private List<Double> ratio(Figure figure, String target, String other) {
    List<Double> dividends = figure(figure, target);
    List<Double> divisors = figure(figure, other);
    List<Double> ratios = new ArrayList<>();
    for (int i = 0; i < Math.min(dividends.size(), divisors.size()); i++) {
      ratios.add(dividends.get(i) / divisors.get(i));
    }
    return ratios;
  }

  private static String cell(List<Double> figures, DoubleFunction<String> number) {
    return figures.isEmpty() ? "" : FigureSpread.of(figures).format(number);
  }

  private static String cell(Figure figure, List<Double> values) {
    return cell(values, values.size() == 1 ? figure::describe : figure::format);
  }

  private static String ratioCell(List<Double> ratios) {
    boolean isLevel =
        ratios.size() > 1 && Collections.min(ratios) <= 1 && Collections.max(ratios) >= 1;
    return cell(ratios, RunTables::format) + (isLevel ? " level" : "");
  }

  private static String format(double ratio) {
    return String.format(Locale.ROOT, "%.2f", ratio);
  }

  private static List<String> row(String first, List<String> others) {
    List<String> row = new ArrayList<>(List.of(first));
    row.addAll(others);
    return row;
  }
}
