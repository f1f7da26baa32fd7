package org.beaconrelay.perf.load;

import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.beaconrelay.perf.results.Figure;

/// Whether a load without a set rate has saturated the relay, and if not, what held it back.
///
/// @param loops the share of a core that each event loop has used; empty if they cannot be seen
record Saturation(List<Double> loops, BusyCores busy) {
  /// A loop with less has waited for work, or for a core.
  private static final double SATURATED = 0.9;

  /// @param before the CPU time of each loop
  static Saturation between(
      Map<String, Duration> before, Map<String, Duration> after, double seconds, BusyCores busy) {
    return new Saturation(
        after.entrySet().stream()
            .map(loop -> loop.getValue().minus(before.getOrDefault(loop.getKey(), Duration.ZERO)))
            .map(time -> Math.min(1, time.toNanos() / 1e9 / seconds))
            .toList(),
        busy);
  }

  private long saturated() {
    return loops.stream().filter(share -> share >= SATURATED * (1 - busy.stolenShare())).count();
  }

  Map<Figure, Double> figures() {
    return loops.isEmpty()
        ? Map.of()
        : Map.of(
            Figure.EVENT_LOOPS,
            (double) loops.size(),
            Figure.SATURATED_LOOPS,
            (double) saturated(),
            Figure.BUSIEST_LOOP,
            100 * Collections.max(loops),
            Figure.IDLEST_LOOP,
            100 * Collections.min(loops));
  }

  String verdict() {
    return "%s: %s.".formatted(finding(), busy.describe());
  }

  private String finding() {
    if (saturated() > 0) {
      return saturated() == loops.size()
          ? "The relay was saturated"
          : "Only %d of %d event loops were saturated".formatted(saturated(), loops.size());
    }
    if (busy.fillSharedCores()) {
      return "The limit was the cores that generator and relay share. The relay alone can do more";
    }
    if (!Double.isNaN(busy.relay()) && busy.relay() >= SATURATED * busy.ofRelay().size()) {
      return "The relay has used all its cores";
    }
    if (busy.fills(busy.generator(), busy.ofGenerator().size())) {
      return "The limit was the generator. Give it more cores, or run it on several hosts";
    }
    return Double.isNaN(busy.relay())
        ? "The limit was the relay, the network or too few pairs"
        : "Neither relay nor generator was saturated. Raise pairs, or end other programs";
  }
}
