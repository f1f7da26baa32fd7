package org.beaconrelay.perf.plan;

import java.util.EnumMap;
import java.util.Map;
import java.util.function.BiFunction;
import org.beaconrelay.perf.results.MeasuredRun;

/// The load of one process, or of several together.
///
/// @param parts there is none without load
/// @param pairs the pairs that stay open. Like waiting links, they only take memory and descriptors
/// @param waitingLinks at each replica
record Demand(Map<Work, Double> parts, double pairs, double waitingLinks) {
  static final double MBIT_PER_GBIT = 1_000;
  static final double GBIT_PER_GIB = (1L << 30) * 8 / 1e9;

  /// The headers of Ethernet, IP, TCP, TLS and the tunnel.
  private static final int MESSAGE_OVERHEAD_BYTES = 120;

  Demand {
    Map<Work, Double> sorted = new EnumMap<>(Work.class);
    sorted.putAll(parts);
    sorted.values().removeIf(amount -> amount == 0);
    parts = sorted;
  }

  /// Without links that stay open.
  Demand(Map<Work, Double> parts) {
    this(parts, 0, 0);
  }

  /// The load of a scenario with `load=mixed`, without its open pairs. Others have none.
  static Demand ofMixed(Map<String, String> settings) {
    if (!"mixed".equals(settings.get("load"))) {
      return new Demand(Map.of());
    }
    return new Demand(
        Map.of(
            Work.PAIRINGS, Double.parseDouble(settings.getOrDefault("pairings", "0")),
            Work.MESSAGES, Double.parseDouble(settings.getOrDefault("messages", "0")),
            Work.BULK, Double.parseDouble(settings.getOrDefault("mbit", "0")) / MBIT_PER_GBIT));
  }

  /// The traffic of tunnels, as a relay, a bridge or a broker counts it.
  ///
  /// @param gbit with the bytes of the requests
  static Demand ofTraffic(String part, double requestsPerSecond, double gbit) {
    return new Demand(
        switch (part) {
          case MeasuredRun.BRIDGE ->
              Map.of(Work.BRIDGE_REQUESTS, requestsPerSecond, Work.BRIDGE_BULK, gbit);
          case MeasuredRun.BROKER ->
              Map.of(Work.BROKER_REQUESTS, requestsPerSecond, Work.BROKER_BULK, gbit);
          default ->
              Map.of(
                  Work.MESSAGES, Fleet.MESSAGES_PER_REQUEST * requestsPerSecond, Work.BULK, gbit);
        });
  }

  double of(Work work) {
    return parts.getOrDefault(work, 0.0);
  }

  /// The incoming traffic, with the headers of its messages. As much goes out.
  double networkGbit() {
    double messages = of(Work.MESSAGES) + Fleet.MESSAGES_PER_REQUEST * of(Work.BRIDGE_REQUESTS);
    return of(Work.BULK)
        + of(Work.BRIDGE_BULK)
        + messages * MESSAGE_OVERHEAD_BYTES * Byte.SIZE / 1e9;
  }

  boolean isEmpty() {
    return parts.isEmpty() && links() == 0;
  }

  Demand times(double factor) {
    return new Demand(parts((_, amount) -> factor * amount), factor * pairs, factor * waitingLinks);
  }

  Demand plus(Demand other) {
    Map<Work, Double> sum = new EnumMap<>(Work.class);
    sum.putAll(parts);
    other.parts.forEach((work, amount) -> sum.merge(work, amount, Double::sum));
    return new Demand(sum, pairs + other.pairs, waitingLinks + other.waitingLinks);
  }

  /// Its parts with other amounts.
  Map<Work, Double> parts(BiFunction<Work, Double, Double> change) {
    Map<Work, Double> changed = new EnumMap<>(Work.class);
    parts.forEach((work, amount) -> changed.put(work, change.apply(work, amount)));
    return changed;
  }

  /// A pair has two links, one to each end.
  double links() {
    return 2 * pairs + waitingLinks;
  }
}
