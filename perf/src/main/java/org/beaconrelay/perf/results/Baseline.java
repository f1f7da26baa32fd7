package org.beaconrelay.perf.results;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.beaconrelay.base.text.Quoted;

/// An earlier result, with which a run is compared.
public record Baseline(MeasuredRuns earlier) {
  private static final Map<Double, Figure> PERCENTILES =
      Map.of(50.0, Figure.P50, 90.0, Figure.P90, 99.0, Figure.P99, 99.9, Figure.P99_9);

  /// The figures that are measured for each role of a chain.
  private static final List<Figure> OF_ROLES =
      List.of(
          Figure.CPU_PER_GIB,
          Figure.CPU_EACH,
          Figure.BUSY_CORES,
          Figure.COMPILER_CORES,
          Figure.MEMORY);

  /// These differ in each run.
  private static final Set<String> IGNORED_FACTS = Set.of("command", "date", "load");

  /// @param load the kind that it must have
  /// @throws IllegalArgumentException if it is the result of something else
  public static Baseline read(Path file, String load) throws IOException {
    MeasuredRuns earlier = MeasuredRuns.read(file);
    if (earlier.runs().isEmpty()
        || !List.of(MeasuredRun.RELAY, MeasuredRun.CHAIN)
            .contains(earlier.runs().getLast().target())
        || !load.equalsIgnoreCase(earlier.runs().getLast().settings().get("load"))) {
      throw new IllegalArgumentException(
          "--baseline %s is no result of beacon load with load=%s".formatted(file, load));
    }
    return new Baseline(earlier);
  }

  /// Microseconds by percentile. A stored result may have only four.
  public SortedMap<Double, Double> percentiles() {
    SortedMap<Double, Double> all = new TreeMap<>(earlier.percentiles());
    MeasuredRun run = earlier.runs().getLast();
    PERCENTILES.forEach(
        (percentile, figure) -> {
          if (run.figures().containsKey(figure)) {
            all.put(percentile, run.figure(figure));
          }
        });
    return all;
  }

  /// The ratios, and what else differs between the runs.
  public Section compare(MeasuredRuns result) {
    MeasuredRun now = result.runs().getLast();
    MeasuredRun before = earlier.runs().getLast();
    TextTable ratios = new TextTable(List.of(now.scenario(), "this run", "baseline", "ratio"));
    addRatios(ratios, "", List.of(Figure.values()), now, before);
    if (now.target().equals(MeasuredRun.CHAIN)) {
      for (MeasuredRun role : result.runs()) {
        earlier.runs().stream()
            .filter(other -> other.target().equals(role.target()))
            .forEach(other -> addRatios(ratios, role.target() + ": ", OF_ROLES, role, other));
      }
    }
    List<String> differences =
        Stream.concat(
                differences(result.facts(), earlier.facts()),
                differences(now.settings(), before.settings()))
            .toList();
    return new Section(
        "Against the baseline", Section.Block.table(ratios), Section.Block.list(differences));
  }

  private static void addRatios(
      TextTable ratios, String prefix, List<Figure> figures, MeasuredRun now, MeasuredRun before) {
    for (Figure figure : figures) {
      Double one = now.figures().get(figure);
      Double other = before.figures().get(figure);
      if (one != null || other != null) {
        ratios.add(
            List.of(
                prefix + figure.label(),
                one == null ? "" : figure.describe(one),
                other == null ? "" : figure.describe(other),
                one != null && other != null && isVisible(figure, Math.min(one, other))
                    ? String.format(Locale.ROOT, "%.2f", one / other)
                    : ""));
      }
    }
  }

  /// The ratio to a value that is printed as 0 would be noise.
  private static boolean isVisible(Figure figure, double value) {
    return value > 0 && !figure.describe(value).equals(figure.describe(0));
  }

  private static Stream<String> differences(Map<String, String> now, Map<String, String> before) {
    return Stream.concat(now.keySet().stream(), before.keySet().stream())
        .distinct()
        .filter(
            key -> !IGNORED_FACTS.contains(key) && !Objects.equals(now.get(key), before.get(key)))
        .map(
            key ->
                Quoted.plain(
                    "%s: %s; in the baseline: %s"
                        .formatted(
                            key,
                            now.getOrDefault(key, "not given"),
                            before.getOrDefault(key, "not given"))));
  }
}
