package org.beaconrelay.perf.plan;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.beaconrelay.perf.load.Scenario;
import org.beaconrelay.perf.results.MeasuredRun;

/// What several kinds of load cost a replica together.
record Costs(List<Cost> all) {
  /// Several kinds need less CPU time than their sum, because they share the wake-ups of the relay.
  /// The total is the p-norm of what each would need alone. Of the formulas that were tried, it
  /// predicts best. The exponent fits 50 measured mixtures.
  private static final double EXPONENT = 1.4;

  /// The costs of every kind that was measured.
  static Costs of(List<MeasuredRun> runs) {
    return new Costs(
        Stream.of(Scenario.Kind.values()).flatMap(kind -> Cost.of(kind, runs).stream()).toList());
  }

  Optional<Cost> of(Scenario.Kind kind) {
    return all.stream().filter(cost -> cost.kind() == kind).findFirst();
  }

  double busyCores(Demand load) {
    double sum =
        all.stream()
            .filter(cost -> !cost.isMemory())
            .mapToDouble(cost -> Math.pow(cost.of(load.of(cost.kind())), EXPONENT))
            .sum();
    return Math.pow(sum, 1 / EXPONENT);
  }

  double bytes(Demand load) {
    return all.stream()
        .filter(Cost::isMemory)
        .mapToDouble(cost -> cost.of(load.of(cost.kind())))
        .sum();
  }
}
