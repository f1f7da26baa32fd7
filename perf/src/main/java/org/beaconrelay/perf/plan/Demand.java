package org.beaconrelay.perf.plan;

import java.util.EnumMap;
import java.util.Map;
import java.util.function.BiFunction;
import org.beaconrelay.perf.load.Scenario.Kind;

/// The load of all replicas together, or of one replica.
///
/// @param parts the amount for each kind of scenario that measures it: open pairs (`idle`), waiting
///   links of each replica, pairings and messages per second, and Gbit/s in both directions of all
///   pairs together (`bulk`). There is no part without load
record Demand(Map<Kind, Double> parts) {
  private static final double MBIT_PER_GBIT = 1_000;

  Demand {
    Map<Kind, Double> sorted = new EnumMap<>(Kind.class);
    sorted.putAll(parts);
    sorted.values().removeIf(amount -> amount == 0);
    parts = sorted;
  }

  /// The load of a scenario with `load=mixed`, without its open pairs. Others have none.
  static Demand ofMixed(Map<String, String> settings) {
    return new Demand(
        Map.of(
            Kind.PAIRING, Double.parseDouble(settings.getOrDefault("pairings", "0")),
            Kind.MESSAGES, Double.parseDouble(settings.getOrDefault("messages", "0")),
            Kind.BULK, Double.parseDouble(settings.getOrDefault("mbit", "0")) / MBIT_PER_GBIT));
  }

  double of(Kind kind) {
    return parts.getOrDefault(kind, 0.0);
  }

  Demand times(double factor) {
    return with((_, amount) -> factor * amount);
  }

  Demand plus(Demand other) {
    Map<Kind, Double> sum = new EnumMap<>(Kind.class);
    sum.putAll(parts);
    other.parts.forEach((kind, amount) -> sum.merge(kind, amount, Double::sum));
    return new Demand(sum);
  }

  Demand with(BiFunction<Kind, Double, Double> change) {
    Map<Kind, Double> changed = new EnumMap<>(parts);
    changed.replaceAll(change);
    return new Demand(changed);
  }

  /// A pair has two links, one to each end.
  int links() {
    return (int) Math.min(Integer.MAX_VALUE, Math.ceil(2 * of(Kind.IDLE) + of(Kind.WAITING)));
  }
}
