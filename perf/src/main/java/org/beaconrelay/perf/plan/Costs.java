package org.beaconrelay.perf.plan;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.beaconrelay.perf.load.Scenario;
import org.beaconrelay.perf.results.Figure;
import org.beaconrelay.perf.results.MeasuredRun;

/// What several kinds of load cost a replica together.
///
/// They need less CPU time than their sum, because they share the wake-ups of the relay. The total
/// is the p-norm of what each would need alone.
///
/// @param exponent the p of that norm; 1 if they share nothing
record Costs(List<Cost> all, double exponent) {
  /// For a host on which no mixture was measured. It fits 50 mixtures on another one.
  private static final double USUAL_EXPONENT = 1.4;

  Costs(List<Cost> all) {
    this(all, USUAL_EXPONENT);
  }

  /// The costs of every kind that was measured, with the exponent from 1 to 2 that best fits the
  /// mixtures among the runs.
  static Costs of(List<MeasuredRun> runs) {
    Costs usual =
        new Costs(
            Stream.of(Scenario.Kind.values())
                .flatMap(kind -> Cost.of(kind, runs).stream())
                .toList());
    List<MeasuredRun> mixtures = runs.stream().filter(usual::isKnownMixture).toList();
    return mixtures.isEmpty()
        ? usual
        : IntStream.rangeClosed(100, 200)
            .mapToObj(percent -> new Costs(usual.all, percent / 100.0))
            .min(Comparator.comparingDouble(costs -> costs.error(mixtures)))
            .orElseThrow();
  }

  private boolean isKnownMixture(MeasuredRun run) {
    Set<Scenario.Kind> kinds = Demand.ofMixed(run.settings()).parts().keySet();
    return kinds.size() > 1
        && run.figure(Figure.BUSY_CORES) > 0
        && kinds.stream().allMatch(kind -> of(kind).isPresent());
  }

  /// Not squared, so that a few disturbed runs count little.
  private double error(List<MeasuredRun> mixtures) {
    return mixtures.stream()
        .mapToDouble(
            run -> busyCores(Demand.ofMixed(run.settings())) / run.figure(Figure.BUSY_CORES))
        .map(ratio -> Math.abs(Math.log(ratio)))
        .sum();
  }

  Optional<Cost> of(Scenario.Kind kind) {
    return all.stream().filter(cost -> cost.kind() == kind).findFirst();
  }

  double busyCores(Demand load) {
    double sum =
        all.stream()
            .filter(cost -> !cost.isMemory())
            .mapToDouble(cost -> Math.pow(cost.of(load.of(cost.kind())), exponent))
            .sum();
    return Math.pow(sum, 1 / exponent);
  }

  double bytes(Demand load) {
    return all.stream()
        .filter(Cost::isMemory)
        .mapToDouble(cost -> cost.of(load.of(cost.kind())))
        .sum();
  }
}
