package org.beaconrelay.perf.plan;

import java.util.EnumSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.beaconrelay.perf.plan.CapacityPlan.Question;
import org.beaconrelay.protocol.BridgeList;

/// Chooses what a question leaves open: first the fewest bridges and replicas that carry the load
/// on the largest nodes, and then the smallest nodes that do as well.
record Sizing(Question question, Costs costs) {
  /// The values that the plan can choose.
  enum Choice {
    BRIDGES,
    /// Whether endpoints dial a load balancer, or each replica.
    CROSSING,
    RELAY_CORES,
    BRIDGE_CORES,
    RELAY_MEMORY,
    BRIDGE_MEMORY,
    RELAY_NETWORK,
    BRIDGE_NETWORK
  }

  /// As in docs/production.md.
  static final int USUAL_BRIDGES = 2;

  /// In each cluster, as in the chart.
  static final int USUAL_BROKERS = 2;

  /// The memory that a node needs beside Beacon.
  private static final long SYSTEM_BYTES = 512L << 20;

  /// Sizes that are easy to get. Costs are measured on one core, so a larger load gets more nodes
  /// rather than very large ones.
  private static List<Integer> sizes(Choice choice) {
    return switch (choice) {
      case RELAY_CORES, BRIDGE_CORES -> List.of(2, 4, 8, 16);
      case RELAY_MEMORY, BRIDGE_MEMORY -> List.of(1, 2, 4, 8, 16, 32, 64);
      case RELAY_NETWORK, BRIDGE_NETWORK -> List.of(1, 10, 25);
      case BRIDGES, CROSSING -> List.of();
    };
  }

  private static Question withSize(Question asked, Choice choice, int size) {
    Nodes relays = asked.relays();
    Nodes bridges = asked.bridges();
    return switch (choice) {
      case RELAY_CORES -> asked.withNodes(relays.withCores(size), bridges);
      case RELAY_MEMORY -> asked.withNodes(relays.withMemoryGib(size), bridges);
      case RELAY_NETWORK -> asked.withNodes(relays.withGbit(size), bridges);
      case BRIDGE_CORES -> asked.withNodes(relays, bridges.withCores(size));
      case BRIDGE_MEMORY -> asked.withNodes(relays, bridges.withMemoryGib(size));
      case BRIDGE_NETWORK -> asked.withNodes(relays, bridges.withGbit(size));
      case BRIDGES, CROSSING -> asked;
    };
  }

  /// The same question with the largest value for each open size.
  static Question onLargestNodes(Question asked) {
    Question largest = asked;
    for (Choice choice : asked.open()) {
      List<Integer> sizes = sizes(choice);
      largest = sizes.isEmpty() ? largest : withSize(largest, choice, sizes.getLast());
    }
    return largest;
  }

  /// @return if nothing carries the load, the deployment with the fewest shortages
  CapacityPlan plan() {
    CapacityPlan plan = bestLayout(onLargestNodes(question));
    for (Choice choice : question.open().stream().sorted().toList()) {
      plan = smallest(plan, choice);
    }
    return plan;
  }

  /// A deployment that carries the load, if the user gives up `--bridges` and `--crossing`.
  Optional<CapacityPlan> otherLayout() {
    Set<Choice> open = EnumSet.of(Choice.BRIDGES, Choice.CROSSING);
    open.addAll(question.open());
    return Optional.of(new Sizing(question.withOpen(open), costs).plan())
        .filter(CapacityPlan::isEnough);
  }

  private CapacityPlan bestLayout(Question sized) {
    Iterator<CapacityPlan> plans =
        layouts().stream().map(load -> CapacityPlan.of(sized.withLoad(load), costs)).iterator();
    CapacityPlan best = plans.next();
    while (shortages(best) > 0 && plans.hasNext()) {
      CapacityPlan next = plans.next();
      best = shortages(next) < shortages(best) ? next : best;
    }
    return best;
  }

  /// The preferred one first.
  private List<Workload> layouts() {
    Workload load = question.workload();
    // With one more than a relay lists, the last is the spare one.
    Stream<Workload> counts =
        load.hasFleet() && question.open().contains(Choice.BRIDGES)
            ? IntStream.rangeClosed(USUAL_BRIDGES, BridgeList.MAX_TAGS + 1)
                .mapToObj(load::withBridges)
            : Stream.of(load);
    return question.open().contains(Choice.CROSSING)
        ? counts.flatMap(each -> Stream.of(each, each.withCrossing(OptionalDouble.of(0)))).toList()
        : counts.toList();
  }

  /// A limit that the user has set too low is no reason for more nodes.
  private static long shortages(CapacityPlan plan) {
    return plan.wanted().stream()
        .filter(usage -> !usage.fits() && usage.remedy().kind() != Usage.Remedy.Kind.CONFIGURATION)
        .count();
  }

  private static CapacityPlan smallest(CapacityPlan plan, Choice choice) {
    return sizes(choice).stream()
        .map(size -> plan.withSameReplicas(withSize(plan.question, choice, size)))
        .filter(smaller -> hasRoomForSystem(smaller, choice) && isAsGood(smaller, plan))
        .findFirst()
        .orElse(plan);
  }

  private static boolean hasRoomForSystem(CapacityPlan plan, Choice choice) {
    return switch (choice) {
      case RELAY_MEMORY -> hasRoom(plan.relays.nodes, plan.relays.settings);
      case BRIDGE_MEMORY -> hasRoom(plan.bridges.nodes, plan.bridges.settings);
      default -> true;
    };
  }

  private static boolean hasRoom(Nodes nodes, Settings settings) {
    return settings.memoryBytes + SYSTEM_BYTES <= nodes.memoryBytes();
  }

  /// Whether it has no new shortage, and none that is worse.
  private static boolean isAsGood(CapacityPlan plan, CapacityPlan other) {
    Map<String, Double> shares =
        other.wanted().stream().collect(Collectors.toMap(Usage::name, Usage::share));
    return plan.wanted().stream()
        .allMatch(usage -> usage.fits() || usage.share() <= shares.getOrDefault(usage.name(), 0.0));
  }
}
