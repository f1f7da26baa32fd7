package org.beaconrelay.perf.plan;

import static org.beaconrelay.perf.plan.Amounts.count;
import static org.beaconrelay.perf.plan.Amounts.number;

import java.util.ArrayList;
import java.util.List;
import java.util.OptionalDouble;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.beaconrelay.perf.plan.Sizing.Choice;
import org.beaconrelay.perf.results.Section.Block;
import org.beaconrelay.perf.results.TextTable;

/// Describes the nodes of a plan, and why its layout is as it is.
record DeploymentText(CapacityPlan plan) {
  /// With less bulk data, one connection is too far from its limit to name it.
  private static final double NOTABLE_BULK_CORES = 0.1;

  private Workload load() {
    return plan.question.workload();
  }

  private boolean isChosen(Choice choice) {
    return plan.question.open().contains(choice);
  }

  Block table() {
    TextTable table =
        new TextTable(
            List.of("part", "count", "cores each", "memory each", "network each", "all together"));
    for (Purchase.Item item : Purchase.of(plan).items()) {
      table.add(
          List.of(
              item.part(),
              Amounts.whole(item.count()),
              number(item.cores()),
              Amounts.memory((double) item.memoryBytes()),
              Amounts.bandwidth(item.gbit()),
              item.total()));
    }
    return Block.table(table);
  }

  Block reasons() {
    return Block.list(
        Stream.of(
                fewerBrokers(),
                sizes(),
                replicas(),
                bridges(),
                route(),
                endpoints(),
                uncheckedBuffers(),
                oneConnection())
            .filter(reason -> !reason.isEmpty())
            .toList());
  }

  /// Names the layout of the guide, if brokers are most of the cost and it saves half of that.
  private String fewerBrokers() {
    Fleet fleet = load().fleet();
    if (fleet.pods() <= Sizing.USUAL_BROKERS) {
      return "";
    }
    Workload shared = load().withFleet(fleet.withSharedBrokers(Sizing.USUAL_BROKERS));
    double otherCores =
        plan.relays.replicas.deployed() * plan.relays.nodes.cores()
            + fleet.bridges() * plan.bridges.nodes.cores();
    if (brokerCores(load()) <= Math.max(otherCores, 2 * brokerCores(shared))
        || !new Sizing(plan.question.withLoad(shared), plan.costs).plan().isEnough()) {
      return "";
    }
    return "Brokers are most of the cost. If the pods of each cluster share two, as in the guide, all brokers need %s and %s: ask with --brokers 2 --connections %.0f."
        .formatted(
            count(brokerCores(shared), "core"),
            Amounts.memory(
                shared.fleet().brokers()
                    * BrokerNeeds.memoryBytes(shared, plan.question.wantedFactor())),
            Math.ceil(shared.fleet().connections()));
  }

  private double brokerCores(Workload layout) {
    return layout.fleet().brokers() * plan.brokers.cores(layout, plan.question.wantedFactor());
  }

  private String sizes() {
    List<String> options = new ArrayList<>();
    if (isChosen(Choice.RELAY_CORES)) {
      options.add("--cores");
    }
    if (isChosen(Choice.RELAY_MEMORY)) {
      options.add("--memory-mib");
    }
    if (isChosen(Choice.RELAY_NETWORK)) {
      options.add("--network-gbit");
    }
    return options.isEmpty()
        ? ""
        : "The plan has sized the nodes for this load. To plan for existing nodes, set %s."
            .formatted(String.join(", ", options));
  }

  private String replicas() {
    int count = plan.relays.replicas.deployed();
    if (plan.question.replicas().isPresent()) {
      return "";
    }
    return count == Replicas.USUAL
        ? "The plan has three replicas, as the guide to production does. So one is left if a second"
            + " fails during an upgrade."
        : "This load needs more replicas than the three of the guide to production.";
  }

  private String bridges() {
    int count = load().fleet().bridges();
    if (!isChosen(Choice.BRIDGES) || count <= Sizing.USUAL_BRIDGES) {
      return "";
    }
    return shortagesWith(load().withBridges(count - 1))
        .map(
            usage ->
                " With fewer, a ceiling is too low (%s). %s."
                    .formatted(usage.name(), usage.remedy().text()))
        .limit(1)
        .collect(
            Collectors.joining("", "This load needs more bridges than the two of the guide.", ""));
  }

  /// The shortages that only the other layout has, even on the largest nodes.
  private Stream<Usage> shortagesWith(Workload layout) {
    List<String> own =
        plan.wanted().stream().filter(usage -> !usage.fits()).map(Usage::name).toList();
    return CapacityPlan.of(Sizing.onLargestNodes(plan.question.withLoad(layout)), plan.costs)
        .wanted()
        .stream()
        .filter(usage -> !usage.fits() && !own.contains(usage.name()));
  }

  private String route() {
    if (!isChosen(Choice.CROSSING) || plan.relays.replicas.deployed() == 1) {
      return "";
    }
    if (!load().isDirect()) {
      return "Endpoints dial a load balancer, as in the guide for Kubernetes. If they dial each"
          + " replica, as in the guide for hosts, add --crossing 0.";
    }
    return shortagesWith(load().withCrossing(OptionalDouble.empty()))
        .map(usage -> " Behind a load balancer, a ceiling is too low (%s).".formatted(usage.name()))
        .limit(1)
        .collect(
            Collectors.joining(
                "",
                "Endpoints must dial each replica (--crossing 0), as in the guide for hosts.",
                ""));
  }

  private String endpoints() {
    if (load().hasFleet()) {
      return "A broker gets the chart's requests, plus its share of the load with headroom.";
    }
    double cores = plan.costs.busyCores(load().ofEndpoints());
    return "To size bridges and brokers, add --clusters.%s"
        .formatted(
            cores == 0
                ? ""
                : " The load also takes %s at the bridges, and as many at the brokers."
                    .formatted(count(cores, "core")));
  }

  private String uncheckedBuffers() {
    return TcpBuffers.areUnknown(load())
        ? "The TCP buffers are not checked. Add --brokers or --pairs to say how many tunnels share"
            + " the traffic."
        : "";
  }

  private String oneConnection() {
    double coresPerGbit = plan.costs.of(Work.BRIDGE_BULK).each();
    double cores = load().ofEndpoints().of(Work.BRIDGE_BULK) * coresPerGbit;
    return cores < NOTABLE_BULK_CORES
        ? ""
        : "One connection, such as that of a backup, uses one core of its bridge and of its broker. So it carries at most %s, and less over a long distance.%s"
            .formatted(
                Amounts.bandwidth(1 / coresPerGbit),
                cores > 1
                    ? " This load needs at least %s at once.".formatted(Amounts.whole(cores))
                    : "");
  }
}
