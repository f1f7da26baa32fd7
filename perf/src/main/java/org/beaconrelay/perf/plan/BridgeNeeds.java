package org.beaconrelay.perf.plan;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.beaconrelay.app.commands.bridge.MaxTunnels;
import org.beaconrelay.app.endpoint.BufferMemory;
import org.beaconrelay.app.options.BridgeOptions;
import org.beaconrelay.app.options.EndpointOptions;
import org.beaconrelay.app.options.Option;
import org.beaconrelay.app.options.OptionValues;
import org.beaconrelay.app.options.StoreOptions;
import org.beaconrelay.app.values.PerService;
import org.beaconrelay.identity.list.StoreSetup;
import org.beaconrelay.machines.ServiceReserve;
import org.beaconrelay.machines.bridge.LinkPool;
import org.beaconrelay.machines.bridge.TunnelLimit;
import org.beaconrelay.perf.BridgeConfiguration;
import org.beaconrelay.perf.plan.Usage.Basis;
import org.beaconrelay.perf.plan.Usage.Remedy;
import org.beaconrelay.perf.plan.Usage.Unit;

/// The settings of the bridges, and what a fleet needs of each while one has failed, and of their
/// store.
final class BridgeNeeds {
  static final String CORES = "bridge: cores";
  static final String MEMORY = "bridge: memory";
  static final String NETWORK = "bridge: network";
  static final String STORE = "store: invitations";

  /// The options that the ceilings depend on.
  static final List<Option<?>> OPTIONS =
      List.of(
          BridgeOptions.POOL,
          BridgeOptions.MAX_TUNNELS,
          BridgeOptions.MAX_TUNNELS_PER_BROKER,
          BridgeOptions.MAX_CONNECTIONS,
          EndpointOptions.BUFFER_MEMORY);

  /// The limit in the chart.
  private static final long USUAL_MEMORY_BYTES = 384L << 20;

  /// The most that a quiet connection was measured to take, in the process and in the kernel.
  static final long CONNECTION_BYTES = 13 << 10;

  /// The cores that Java's compiler takes beside the load for minutes, because a bridge optimizes
  /// its code late. This does not grow with the node, so it matters only on a fraction of one.
  private static final double COMPILER_CORES = 0.05;

  /// The open files of Java itself, and of the waiting links.
  private static final int OWN_FILES = 256;

  /// A PING and its answer are a third of the messages of a request.
  private static final double REQUESTS_PER_PING = 1.0 / 3;

  /// The default of `net.ipv4.ip_local_port_range` has so many. The plan widens only that.
  static final int USUAL_PORTS = 28_232;

  static final String WIDE_PORT_RANGE = "10000 65535";
  private static final int WIDE_PORTS = 55_536;

  final Nodes nodes;
  final Settings settings;
  private final Replicas replicas;
  private final Costs costs;
  private final OptionValues config;
  private final Workload sizedFor;
  private final long bufferBytes;
  private final int maxConnections;

  /// @param sizedFor the load that the settings are chosen for
  BridgeNeeds(Replicas replicas, Nodes nodes, Costs costs, Workload sizedFor) {
    this.replicas = replicas;
    this.nodes = nodes;
    this.costs = costs;
    this.config = nodes.config();
    this.sizedFor = sizedFor;
    int tunnels = (int) Math.ceil(allTunnels(sizedFor));
    int maxTunnels =
        Math.clamp(
            TunnelLimit.withRoomFor(tunnels).max(),
            config.get(BridgeOptions.MAX_TUNNELS, 0),
            MaxTunnels.MAX);
    double connections = Math.min(EndpointOptions.MAX_CONNECTION_COUNT, connections(sizedFor));
    long spareMib = (long) (nodes.memoryBytes() - linkBytes(maxTunnels, connections)) >> 20;
    bufferBytes =
        config.get(
            EndpointOptions.BUFFER_MEMORY,
            Math.clamp(
                Math.min(spareMib, nodes.memoryBytes() >> 21) << 20,
                EndpointOptions.MIN_BUFFER_MEMORY_BYTES,
                BufferMemory.DEFAULT_BYTES));
    double memoryBytes = Math.max(2.0 * bufferBytes, usedBytes(maxTunnels, connections));
    settings =
        new Settings(
            nodes.memoryBytesFor(Math.max(USUAL_MEMORY_BYTES, memoryBytes)),
            nodes.openFilesFor(
                MaxTunnels.openFilesFor(maxTunnels) + (long) Math.ceil(connections) + OWN_FILES),
            config);
    settings.raise(
        BridgeOptions.MAX_TUNNELS_PER_BROKER,
        tunnelLimit().defaultPerBroker(),
        tunnelsOfInvitation(sizedFor),
        BridgeOptions.MOST_TUNNELS_PER_BROKER);
    int common = BridgeConfiguration.commonLimit(config);
    boolean raises = connections > ofOneService(common) && !hasOwnCommonLimit();
    maxConnections = raises ? commonLimitFor((int) Math.ceil(connections)) : common;
    if (raises) {
      settings.print(BridgeOptions.MAX_CONNECTIONS, PerService.all(maxConnections));
    }
    if (!config.isGiven(EndpointOptions.BUFFER_MEMORY)
        && bufferBytes < BufferMemory.DEFAULT_BYTES) {
      settings.print(EndpointOptions.BUFFER_MEMORY, bufferBytes);
    }
  }

  private boolean hasOwnCommonLimit() {
    return BridgeConfiguration.givenCommonLimit(config).isPresent();
  }

  /// The connections that a common limit allows if the whole load is for one service.
  private int ofOneService(int commonLimit) {
    boolean hasSeveral =
        config.isGiven(BridgeOptions.SERVICES) && config.get(BridgeOptions.SERVICES).size() > 1;
    return hasSeveral ? Math.max(1, commonLimit - ServiceReserve.of(commonLimit)) : commonLimit;
  }

  private int commonLimitFor(int connections) {
    int limit = connections;
    while (ofOneService(limit) < connections) {
      limit += connections - ofOneService(limit);
    }
    return Math.min(EndpointOptions.MAX_CONNECTION_COUNT, limit);
  }

  private TunnelLimit tunnelLimit() {
    int derived =
        MaxTunnels.derive(settings.heapBytes(), settings.memoryBytes, (int) settings.openFiles);
    return new TunnelLimit(settings.of(BridgeOptions.MAX_TUNNELS, derived));
  }

  /// One for each broker. Brokers give up their second one if a bridge has no room for it.
  private static double firstTunnels(Workload load) {
    return tunnels(load, 1);
  }

  private double allTunnels(Workload load) {
    return tunnels(load, load.tunnels(replicas));
  }

  private static double tunnels(Workload load, int ofBroker) {
    Fleet fleet = load.fleet();
    return fleet.brokers() * fleet.shareOfBridge() * ofBroker
        + load.given().pairs() / fleet.bridgesLeft();
  }

  private double tunnelsOfInvitation(Workload load) {
    Fleet fleet = load.fleet();
    return load.hasFleet() ? allTunnels(load) * fleet.podsOfInvitation() / fleet.brokers() : 0;
  }

  private static double connections(Workload load) {
    return load.connections() / load.fleet().busyBridges();
  }

  /// Without buffers.
  private static double linkBytes(double tunnels, double connections) {
    return MaxTunnels.memoryBytesFor((int) Math.ceil(tunnels)) + connections * CONNECTION_BYTES;
  }

  /// With full buffers.
  private double usedBytes(double tunnels, double connections) {
    double bytes = bufferBytes + linkBytes(tunnels, connections);
    // A bridge gives its buffers at most half of its memory.
    return 2 * bufferBytes > nodes.memoryBytes() ? Math.max(bytes, 2.0 * bufferBytes) : bytes;
  }

  /// The work of one bridge.
  Demand demand(Workload load) {
    Fleet fleet = load.fleet();
    double pings = fleet.pingsPerSecond() * fleet.shareOfBridge() * load.tunnels(replicas);
    return load.ofEndpoints()
        .times(1 / fleet.busyBridges())
        .plus(new Demand(Map.of(Work.BRIDGE_REQUESTS, REQUESTS_PER_PING * pings)));
  }

  double busyCores(Workload load) {
    return costs.busyCores(demand(load));
  }

  /// The local ports of open and of closed connections to the service.
  private static double servicePorts(Workload load) {
    Fleet fleet = load.fleet();
    return fleet.requestsPerSecond() / fleet.busyBridges() * fleet.portHeldS() + connections(load);
  }

  boolean needsMorePorts() {
    return nodes.localPorts() == USUAL_PORTS && servicePorts(sizedFor) > USUAL_PORTS;
  }

  /// A bridge whose configuration is not known is assumed to have one.
  private boolean hasStore() {
    return config.isGiven(StoreOptions.ADDRESS)
        || !(config.isGiven(EndpointOptions.KEPT_IDENTITY) || config.isGiven(EndpointOptions.CERT));
  }

  List<Usage> usages(Workload load) {
    Demand demand = demand(load);
    List<Usage> usages = new ArrayList<>();
    usages.add(
        new Usage(
            CORES,
            COMPILER_CORES + costs.busyCores(demand),
            nodes.cores(),
            Unit.CORES,
            costs.basis(demand),
            Remedy.groups("Add bridges, or give them more cores")));
    usages.add(
        new Usage(
            NETWORK,
            demand.networkGbit(),
            nodes.gbit(),
            Unit.GBIT,
            Basis.RULES,
            Remedy.groups("Add bridges, or give them a faster network (--network-gbit)")));
    usages.add(
        Usage.count(
            "bridge: dials for new pairs",
            demand.of(Work.BRIDGE_TUNNELS) * Recovery.pendingS(load),
            LinkPool.CONCURRENT_DIALS,
            Remedy.groups("Add bridges, or move the relays nearer to them")));
    addTunnels(usages, load);
    addConnections(usages, load);
    if (hasStore()) {
      usages.add(
          Usage.count(
              STORE,
              load.fleet().invitations(),
              StoreSetup.BROKERS_IN_PAGES,
              Remedy.groups("Let more brokers share each invitation")));
    }
    return usages;
  }

  private void addTunnels(List<Usage> usages, Workload load) {
    TunnelLimit limit = tunnelLimit();
    Remedy larger =
        Remedy.groups(
            limit.max() < MaxTunnels.MAX
                ? "Give the bridges more memory and file descriptors"
                : "--max-tunnels cannot be higher, so use many more bridges");
    usages.add(
        Usage.count(
            "bridge: --max-tunnels, without its reserve",
            firstTunnels(load),
            limit.withoutReserve(),
            larger.unlessSet(BridgeOptions.MAX_TUNNELS, config)));
    usages.add(
        Usage.count(
            "bridge: --max-tunnels-per-broker",
            tunnelsOfInvitation(load),
            settings.of(BridgeOptions.MAX_TUNNELS_PER_BROKER, limit.defaultPerBroker()),
            Remedy.groups("Use more invitations")
                .unlessSet(BridgeOptions.MAX_TUNNELS_PER_BROKER, config)));
    String widen = "Widen net.ipv4.ip_local_port_range (--local-ports)";
    usages.add(
        Usage.count(
            "bridge: ports to the relay",
            allTunnels(load) / (load.isDirect() ? replicas.left() : 1),
            nodes.localPorts(),
            load.isDirect()
                ? Remedy.replicas(widen)
                : Remedy.groups(widen + ", or let endpoints dial each replica (--crossing 0)")));
  }

  private void addConnections(List<Usage> usages, Workload load) {
    double connections = connections(load);
    double tunnels = Math.max(firstTunnels(load), Math.min(allTunnels(load), tunnelLimit().max()));
    usages.add(
        Usage.count(
            "bridge: --max-connections",
            connections,
            ofOneService(maxConnections),
            hasOwnCommonLimit()
                ? Remedy.raise(BridgeOptions.MAX_CONNECTIONS)
                : Remedy.groups("Add bridges")));
    usages.add(
        Usage.count(
            "bridge: ports to the service",
            servicePorts(load),
            needsMorePorts() ? WIDE_PORTS : nodes.localPorts(),
            Remedy.groups(
                load.fleet().reusesPorts()
                    ? "Add bridges, or widen net.ipv4.ip_local_port_range (--local-ports)"
                    : "A closed connection keeps its port for a minute. Add --port-reuse if callers"
                        + " keep their connections, the service is on loopback, or the bridges"
                        + " have net.ipv4.tcp_tw_reuse=1, which Pod Security forbids. Otherwise"
                        + " add bridges")));
    usages.add(
        Usage.count(
            "bridge: descriptors",
            tunnels + connections + OWN_FILES,
            (double) settings.openFiles,
            Remedy.groups("Allow more file descriptors (LimitNOFILE, --open-files)")));
    usages.addAll(
        nodes.memoryUsages(
            MEMORY,
            usedBytes(tunnels, connections),
            settings.memoryBytes,
            Remedy.groups("Give the bridges more memory")));
  }
}
