package org.beaconrelay.perf.plan;

import java.util.Comparator;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.stream.Stream;
import org.beaconrelay.perf.results.Figure;
import org.beaconrelay.perf.results.MeasuredRun;

/// The cost of each kind of work. The costs of a load add up.
///
/// @param relayBytes the memory of a relay without links
record Costs(Map<Work, Cost> all, double relayBytes) {
  /// Work that `own` has not measured with real tunnels costs the most that any file has seen.
  static Costs of(List<Source> own, List<Source> published) {
    Map<Work, Cost> all = new EnumMap<>(Work.class);
    for (Work work : Work.values()) {
      Optional<Cost> measured = Cost.of(work, own);
      Stream<Cost> seen =
          Stream.concat(
              measured.stream(),
              published.stream().flatMap(host -> Cost.of(work, List.of(host)).stream()));
      all.put(
          work,
          measured
              .filter(cost -> cost.traffic().canLowerCost)
              .or(() -> seen.max(Comparator.comparingDouble(Cost::each)))
              .orElseThrow());
    }
    double mib = relayMib(own).orElseGet(() -> relayMib(published).orElseThrow());
    return new Costs(all, mib * Figure.BYTES_PER_MIB);
  }

  /// With what this host has measured with real tunnels, in place of the published costs.
  Costs withHost(Source host) {
    Map<Work, Cost> changed = new EnumMap<>(all);
    changed.replaceAll(
        (work, cost) ->
            Cost.of(work, List.of(host))
                .filter(other -> cost.isPublished() && other.traffic().canLowerCost)
                .orElse(cost));
    return new Costs(changed, relayBytes);
  }

  private static OptionalDouble relayMib(List<Source> sources) {
    return sources.stream()
        .flatMap(source -> source.runs().stream())
        .filter(run -> run.part().equals(MeasuredRun.RELAY))
        .mapToDouble(run -> run.figure(Figure.MEMORY))
        .filter(mib -> mib > 0)
        .max();
  }

  Cost of(Work work) {
    return Objects.requireNonNull(all.get(work));
  }

  /// The costs of the parts of a load.
  Stream<Cost> of(Demand load) {
    return load.parts().keySet().stream().map(this::of);
  }

  double busyCores(Demand load) {
    return of(load).mapToDouble(cost -> load.of(cost.work()) * cost.each()).sum();
  }

  /// Whether the cores for this load come from published or from measured costs.
  Usage.Basis basis(Demand load) {
    return of(load).anyMatch(Cost::isPublished) ? Usage.Basis.PUBLISHED : Usage.Basis.MEASURED;
  }
}
