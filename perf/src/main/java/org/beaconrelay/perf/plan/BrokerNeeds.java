package org.beaconrelay.perf.plan;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.beaconrelay.app.endpoint.BufferMemory;
import org.beaconrelay.app.options.EndpointOptions;
import org.beaconrelay.perf.plan.Usage.Basis;
import org.beaconrelay.perf.plan.Usage.Remedy;
import org.beaconrelay.perf.plan.Usage.Unit;
import org.beaconrelay.perf.results.Figure;

/// The resources that each broker needs, if all share the load evenly.
///
/// @param node the largest that a broker can get
/// @param sizedFor the load that the settings are chosen for
record BrokerNeeds(Nodes node, Costs costs, Workload sizedFor) {
  /// The requests in the chart. They cover a broker with little to do, whose code Java has not
  /// compiled.
  private static final double USUAL_CORES = 0.05;

  private static final long USUAL_MEMORY_BYTES = 128L << 20;

  /// See docs/capacity.md.
  private static final long TUNNEL_BYTES = 35 << 10;

  /// With fewer connections, a broker is too far from its limit to show it.
  private static final int MANY_CONNECTIONS = 100;

  private static Demand share(Workload load) {
    return load.ofEndpoints().times(1 / load.fleet().brokers());
  }

  /// Both ends of a new tunnel do the same handshakes.
  static Demand demand(Workload load) {
    Demand share = share(load);
    return new Demand(
        Map.of(
            Work.BRIDGE_TUNNELS,
            share.of(Work.BRIDGE_TUNNELS),
            Work.BROKER_REQUESTS,
            share.of(Work.BRIDGE_REQUESTS),
            Work.BROKER_BULK,
            share.of(Work.BRIDGE_BULK)));
  }

  private static double connections(Workload load) {
    return load.connections() / load.fleet().brokers();
  }

  /// @param factor the multiple of its share that it has to carry
  double cores(Workload load, double factor) {
    return Math.round(100 * (USUAL_CORES + factor * costs.busyCores(demand(load)))) / 100.0;
  }

  /// With the bytes that are under way. Stalled readers can take more, up to `--buffer-memory`.
  static long memoryBytes(Workload load, double factor) {
    double underWayBytes = gbit(load) * 1e9 / Byte.SIZE * 2 * load.roundTripS();
    double bytes =
        Math.min(BufferMemory.DEFAULT_BYTES, factor * underWayBytes)
            + factor * connections(load) * BridgeNeeds.CONNECTION_BYTES
            + factor * load.given().pairs() / load.fleet().brokers() * TUNNEL_BYTES;
    return USUAL_MEMORY_BYTES + (Math.round(bytes / Figure.BYTES_PER_MIB) << 20);
  }

  static double gbit(Workload load) {
    return share(load).networkGbit();
  }

  /// Whether the requests of the chart are too low.
  boolean needsMore(Workload load, double factor) {
    return cores(load, factor) > USUAL_CORES || memoryBytes(load, factor) > USUAL_MEMORY_BYTES;
  }

  List<Usage> usages(Workload load) {
    List<Usage> usages = new ArrayList<>();
    if (connections(sizedFor) >= MANY_CONNECTIONS) {
      usages.add(
          Usage.count(
              "broker: --max-connections",
              connections(load),
              EndpointOptions.DEFAULT_CONNECTION_COUNT,
              Remedy.groups("Divide the connections among more brokers")));
    }
    Demand demand = demand(load);
    Remedy divide = Remedy.groups("Divide the traffic among more brokers");
    usages.add(
        new Usage(
            "broker: cores",
            costs.busyCores(demand),
            node.cores(),
            Unit.CORES,
            costs.basis(demand),
            divide));
    usages.add(
        new Usage("broker: network", gbit(load), node.gbit(), Unit.GBIT, Basis.RULES, divide));
    return usages;
  }
}
