package org.beaconrelay.perf.plan;

import java.util.Comparator;
import java.util.List;
import java.util.OptionalInt;
import java.util.Set;
import java.util.function.DoubleFunction;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.beaconrelay.perf.plan.Usage.Remedy;
import org.beaconrelay.perf.results.MeasuredRun;

/// A deployment for a load: its replicas, its settings, and all its ceilings.
final class CapacityPlan {
  /// Settings are chosen for this multiple of the load, so that they need no change as it grows.
  private static final double GROWTH = 3;

  /// If so many replicas cannot carry a load, the nodes are too small for any deployment.
  private static final int ANY_REPLICAS = 1_000;

  private static final int BISECTIONS = 50;

  /// The user's input: a load, and the nodes to carry it.
  ///
  /// @param replicas empty if the plan chooses their number
  /// @param headroom the share of each ceiling that stays free
  /// @param open the other values that the plan chooses, in place of the values here
  record Question(
      Workload workload,
      Nodes relays,
      Nodes bridges,
      OptionalInt replicas,
      double headroom,
      Set<Sizing.Choice> open) {
    Question withLoad(Workload load) {
      return new Question(load, relays, bridges, replicas, headroom, open);
    }

    Question withNodes(Nodes ofRelays, Nodes ofBridges) {
      return new Question(workload, ofRelays, ofBridges, replicas, headroom, open);
    }

    Question withOpen(Set<Sizing.Choice> choices) {
      return new Question(workload, relays, bridges, replicas, headroom, choices);
    }

    /// The multiple of the load that each ceiling has to reach.
    double wantedFactor() {
      return 1 / (1 - headroom);
    }

    /// The multiple of the load that the settings are chosen for.
    double sizedFactor() {
      return Math.max(GROWTH, Math.floor(wantedFactor()) + 1);
    }
  }

  final Question question;
  final Costs costs;
  final RelayNeeds relays;
  final BridgeNeeds bridges;
  final BrokerNeeds brokers;
  final TcpBuffers buffers;

  private CapacityPlan(Question question, Costs costs, Replicas replicas) {
    this(question, costs, replicas, question.sizedFactor());
  }

  private CapacityPlan(Question question, Costs costs, Replicas replicas, double sizedFactor) {
    this.question = question;
    this.costs = costs;
    Workload sizedFor = question.workload().times(sizedFactor);
    this.relays = new RelayNeeds(replicas, question.relays(), costs, sizedFor);
    this.bridges = new BridgeNeeds(replicas, question.bridges(), costs, sizedFor);
    this.buffers = TcpBuffers.of(question.workload(), sizedFactor);
    this.brokers = new BrokerNeeds(Sizing.onLargestNodes(question).relays(), costs, sizedFor);
  }

  /// Chooses the fewest replicas that carry the load when one has failed, or else the largest
  /// group.
  static CapacityPlan of(Question question, Costs costs) {
    if (question.replicas().isPresent()) {
      return new CapacityPlan(question, costs, new Replicas(question.replicas().getAsInt()));
    }
    return IntStream.range(Replicas.USUAL, Replicas.MAX)
        .mapToObj(count -> new CapacityPlan(question, costs, new Replicas(count)))
        .filter(CapacityPlan::hasEnoughReplicas)
        .findFirst()
        .orElseGet(() -> new CapacityPlan(question, costs, new Replicas(Replicas.MAX)));
  }

  CapacityPlan withSameReplicas(Question other) {
    return new CapacityPlan(other, costs, relays.replicas);
  }

  /// @throws IllegalArgumentException if the plan chooses the replicas, and no number is enough
  void requireUsableNodes() {
    if (question.replicas().isPresent() || hasEnoughReplicas()) {
      return;
    }
    for (Usage usage : new CapacityPlan(question, costs, new Replicas(ANY_REPLICAS)).wanted()) {
      if (!usage.fits() && List.of(RelayNeeds.CORES, RelayNeeds.MEMORY).contains(usage.name())) {
        throw new IllegalArgumentException(
            "no number of replicas carries this load: choose nodes with more "
                + (usage.name().equals(RelayNeeds.CORES) ? "cores" : "memory"));
      }
    }
  }

  /// Whether the largest group would have all that replicas can give.
  boolean couldHaveEnoughReplicas() {
    return new CapacityPlan(question, costs, new Replicas(Replicas.MAX)).hasEnoughReplicas();
  }

  /// The steady work of the busiest relay, bridge and broker, while one of each has failed.
  Demand steadyWork() {
    Workload load = question.workload();
    Demand work = load.perReplica(relays.replicas);
    if (!load.hasFleet()) {
      return work;
    }
    // The new tunnels of a broker count among its bridge's new tunnels.
    Demand ofBroker = BrokerNeeds.demand(load);
    return work.plus(bridges.demand(load))
        .plus(
            Demand.ofTraffic(
                MeasuredRun.BROKER,
                ofBroker.of(Work.BROKER_REQUESTS),
                ofBroker.of(Work.BROKER_BULK)));
  }

  /// Whether the answer is yes.
  boolean isEnough() {
    return wanted().stream().allMatch(Usage::fits);
  }

  /// Whether the same nodes carry a quarter more than this multiple, with higher settings.
  boolean couldCarryMore(double factor) {
    CapacityPlan larger = new CapacityPlan(question, costs, relays.replicas, GROWTH * factor);
    return larger.usages(1.25 * factor).stream().allMatch(Usage::fits);
  }

  private boolean hasEnoughReplicas() {
    return wanted().stream()
        .allMatch(usage -> usage.fits() || usage.remedy().kind() != Remedy.Kind.REPLICAS);
  }

  /// The usages with headroom.
  List<Usage> wanted() {
    return usages(question.wantedFactor());
  }

  /// Has the same names in the same order for each factor above 0.
  List<Usage> usages(double factor) {
    Workload load = question.workload().times(factor);
    return parts().flatMap(part -> part.apply(load).stream()).toList();
  }

  /// Each calculates some of the usages of a load.
  private Stream<Function<Workload, List<Usage>>> parts() {
    return Stream.of(
        relays::usages,
        load -> load.hasFleet() ? bridges.usages(load) : List.of(),
        load -> load.hasFleet() ? brokers.usages(load) : List.of(),
        load -> List.of(buffers.usage(load)),
        new Recovery(relays, bridges, costs)::usages);
  }

  /// The ceilings of all resources that the load needs, the lowest first.
  List<Ceiling> ceilings() {
    return parts()
        .flatMap(part -> ceilings(factor -> part.apply(question.workload().times(factor))))
        .sorted(Comparator.comparing(Ceiling::isEnough).thenComparingDouble(Ceiling::factor))
        .toList();
  }

  private Stream<Ceiling> ceilings(DoubleFunction<List<Usage>> usages) {
    List<Usage> planned = usages.apply(1);
    List<Usage> wanted = usages.apply(question.wantedFactor());
    return IntStream.range(0, planned.size())
        .filter(index -> planned.get(index).needed() > 0)
        .mapToObj(
            index -> {
              double factor = factor(usages, index);
              double growth = growth(multiple -> usages.apply(multiple).get(index), factor);
              return new Ceiling(planned.get(index), factor, wanted.get(index), growth);
            });
  }

  /// An average, because some needs grow in steps or in a curve. With it, need and growth give the
  /// ceiling.
  private static double growth(DoubleFunction<Usage> usage, double factor) {
    Usage planned = usage.apply(1);
    if (factor >= Ceiling.MAX_FACTOR) {
      return (usage.apply(factor).needed() - planned.needed()) / (factor - 1);
    }
    // It never fits, or it is used up just now: neither gives a second point.
    if (factor < Ceiling.MIN_FACTOR || Math.abs(factor - 1) < Ceiling.MIN_FACTOR) {
      return usage.apply(2).needed() - planned.needed();
    }
    return (planned.available() - planned.needed()) / (factor - 1);
  }

  /// The highest factor at which a usage fits.
  private static double factor(DoubleFunction<List<Usage>> usages, int index) {
    double fitting = 0;
    double tooHigh = Ceiling.MAX_FACTOR;
    if (usages.apply(tooHigh).get(index).fits()) {
      return tooHigh;
    }
    for (int i = 0; i < BISECTIONS; i++) {
      double middle = (fitting + tooHigh) / 2;
      if (usages.apply(middle).get(index).fits()) {
        fitting = middle;
      } else {
        tooHigh = middle;
      }
    }
    return fitting;
  }
}
