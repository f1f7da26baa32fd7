package org.beaconrelay.perf.plan;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.beaconrelay.app.options.Option;
import org.beaconrelay.app.options.OptionValues;
import org.beaconrelay.app.options.RelayOptions;
import org.beaconrelay.machines.bridge.LinkPool;
import org.beaconrelay.perf.plan.Usage.Basis;
import org.beaconrelay.perf.plan.Usage.Remedy;
import org.beaconrelay.perf.plan.Usage.Unit;
import org.beaconrelay.server.DescriptorPlan;
import org.beaconrelay.server.HeapNeeds;
import org.beaconrelay.server.HostLimits;

/// The settings of a group of replicas, and what a load needs of each while one has failed.
final class RelayNeeds {
  static final String CORES = "relay: cores";
  static final String MEMORY = "relay: memory";
  static final String NETWORK = "relay: network";

  /// The options that the ceilings depend on.
  static final List<Option<?>> OPTIONS =
      List.of(
          RelayOptions.EVENT_LOOPS,
          RelayOptions.PIPE_BUDGET,
          RelayOptions.MAX_LINKS,
          RelayOptions.MAX_LINKS_PER_ADDRESS,
          RelayOptions.MAX_PENDING,
          RelayOptions.MAX_PENDING_PER_ADDRESS,
          RelayOptions.MAX_WAITING_PER_HASH,
          RelayOptions.ANNOUNCE_RATE_PER_ADDRESS,
          RelayOptions.DELAY_BURSTS,
          RelayOptions.BYTE_RATE_PER_PAIR,
          RelayOptions.BYTE_RATE);

  /// The limit in the chart.
  private static final long USUAL_MEMORY_BYTES = 512L << 20;

  /// A pair that needs less is too far from its limit to show it.
  private static final double BUSY_PAIR_CORES = 0.1;

  final Replicas replicas;
  final Nodes nodes;
  final Settings settings;
  private final Costs costs;
  private final OptionValues config;
  private final boolean hasBusyPairs;

  /// @param sizedFor the load that the settings are chosen for
  RelayNeeds(Replicas replicas, Nodes nodes, Costs costs, Workload sizedFor) {
    this.replicas = replicas;
    this.nodes = nodes;
    this.costs = costs;
    this.config = nodes.config();
    Demand load = sizedFor.perReplica(replicas);
    hasBusyPairs = coresOfPair(sizedFor) >= BUSY_PAIR_CORES;
    double leastBytes =
        Math.max(
            USUAL_MEMORY_BYTES, Settings.memoryBytesFor(HeapNeeds.heapBytesFor(givenMaxLinks())));
    double memoryBytes = Math.max(leastBytes, usedBytes(load, nodes.memoryBytes()));
    settings =
        new Settings(
            nodes.memoryBytesFor(memoryBytes), nodes.openFilesFor(openFilesFor(load)), config);
    settings.raise(
        RelayOptions.MAX_LINKS,
        defaultMaxLinks(),
        load.links(),
        Math.min(HeapNeeds.maxLinks(settings.heapBytes()), linksWithinOpenFiles()));
    if (givenMaxLinks() > linksWithinOpenFiles()) {
      throw new IllegalArgumentException(
          "a relay would not start: --open-files is too low for the max-links in --config");
    }
    if (sizedFor.hasFleet()) {
      settings.raise(RelayOptions.MAX_LINKS_PER_ADDRESS, linksOfAddress(sizedFor));
      raiseAnnounceLimits(sizedFor);
    }
  }

  /// No higher than a recovery needs, because they also protect the relay's cores and memory.
  private void raiseAnnounceLimits(Workload load) {
    double perSecond = Recovery.linksOfAddress(load, replicas) / load.recoveryS();
    double pending = perSecond * Recovery.pendingS(load);
    settings.raise(RelayOptions.ANNOUNCE_RATE_PER_ADDRESS, perSecond);
    settings.raise(RelayOptions.MAX_PENDING_PER_ADDRESS, pending);
    settings.raise(RelayOptions.MAX_PENDING, 2 * pending);
    // A raised limit must not reject a burst that its default would delay.
    if (!config.isGiven(RelayOptions.DELAY_BURSTS)
        && (settings.isRaised(RelayOptions.ANNOUNCE_RATE_PER_ADDRESS)
            || settings.isRaised(RelayOptions.MAX_PENDING_PER_ADDRESS))) {
      settings.print(RelayOptions.DELAY_BURSTS, true);
    }
  }

  /// A relay uses no more cores than it has event loops.
  double cores() {
    return Math.min(nodes.cores(), eventLoops());
  }

  private int eventLoops() {
    int byDefault = (int) Math.min(Math.ceil(nodes.cores()), RelayOptions.MAX_EVENT_LOOPS);
    return config.get(RelayOptions.EVENT_LOOPS, byDefault);
  }

  double busyCores(Workload load) {
    return costs.busyCores(load.perReplica(replicas));
  }

  /// 0 if the question names no pairs: a busy broker adds tunnels.
  private double coresOfPair(Workload load) {
    Demand calls = load.ofEndpoints();
    double messages = Fleet.MESSAGES_PER_REQUEST * calls.of(Work.BRIDGE_REQUESTS);
    Demand traffic =
        new Demand(Map.of(Work.MESSAGES, messages, Work.BULK, calls.of(Work.BRIDGE_BULK)));
    return load.given().pairs() == 0 ? 0 : costs.busyCores(traffic) / load.total(replicas).pairs();
  }

  /// In its process and in the kernel, with full pipes.
  private double usedBytes(Demand load, long containerBytes) {
    long pipeBytes = new HostLimits(0, 0, 0, true, containerBytes).defaultPipeBudgetBytes();
    return costs.relayBytes()
        + config.get(RelayOptions.PIPE_BUDGET, pipeBytes)
        + load.links() * HeapNeeds.MEMORY_PER_LINK_BYTES;
  }

  private int defaultMaxLinks() {
    return HeapNeeds.defaultMaxLinks(settings.heapBytes(), settings.memoryBytes);
  }

  /// 0 if the user has not set it.
  private int givenMaxLinks() {
    return config.get(RelayOptions.MAX_LINKS, 0);
  }

  private long openFilesFor(Demand load) {
    return Math.min(
        Integer.MAX_VALUE,
        DescriptorPlan.openFilesFor(
            (int) Math.max(givenMaxLinks(), Math.ceil(load.links())), eventLoops()));
  }

  private int linksWithinOpenFiles() {
    return DescriptorPlan.of((int) settings.openFiles, eventLoops()).maxLinks();
  }

  /// The tunnels of a cluster count for its address. A bridge needs room for its full pool.
  private double linksOfAddress(Workload load) {
    Fleet fleet = load.fleet();
    double tunnels = fleet.pods() * fleet.bridgesOfBroker() * load.tunnels(replicas);
    return Math.max(tunnels / replicas.left(), Math.max(LinkPool.CONCURRENT_DIALS, load.pool()));
  }

  List<Usage> usages(Workload workload) {
    Demand load = workload.perReplica(replicas);
    Remedy moreMemory = Remedy.replicas("Give the relays more memory");
    List<Usage> usages = new ArrayList<>();
    usages.add(
        new Usage(
            CORES,
            costs.busyCores(load),
            cores(),
            Unit.CORES,
            costs.basis(load),
            Remedy.replicas("Give the relays more cores, each with an event loop")));
    if (hasBusyPairs) {
      usages.add(
          new Usage(
              "relay: one core for each pair",
              coresOfPair(workload),
              1,
              Unit.CORES,
              costs.basis(load),
              Remedy.groups("Divide the traffic among more pairs")));
    }
    long limitBytes = settings.memoryBytes;
    usages.addAll(nodes.memoryUsages(MEMORY, usedBytes(load, limitBytes), limitBytes, moreMemory));
    usages.add(
        Usage.count(
            "relay: descriptors for links",
            load.links(),
            linksWithinOpenFiles(),
            Remedy.replicas("Allow more file descriptors (LimitNOFILE, --open-files)")));
    usages.add(
        Usage.count(
            "relay: --max-links",
            load.links(),
            settings.of(RelayOptions.MAX_LINKS, defaultMaxLinks()),
            moreMemory.unlessSet(RelayOptions.MAX_LINKS, config)));
    addNetwork(usages, workload, load);
    if (workload.hasFleet()) {
      usages.add(limit(RelayOptions.MAX_LINKS_PER_ADDRESS, linksOfAddress(workload)));
      double pools = (double) workload.fleet().bridges() * workload.pool();
      if (pools > config.get(RelayOptions.MAX_WAITING_PER_HASH)) {
        usages.add(
            Usage.count(
                "relay: waiting links of one bridge CA",
                pools,
                config.get(RelayOptions.MAX_WAITING_PER_HASH),
                Remedy.groups("Use fewer bridges, or lower their --pool")));
      }
      if (config.isGiven(RelayOptions.MAX_WAITING_PER_HASH)) { // it then counts brokers too
        usages.add(
            limit(RelayOptions.MAX_WAITING_PER_HASH, Recovery.tunnels(workload) / replicas.left()));
      }
    }
    return usages;
  }

  private Usage limit(Option<Integer> option, double needed) {
    return Usage.count(
        "relay: " + option.flag(), needed, settings.of(option), Remedy.raise(option));
  }

  private void addNetwork(List<Usage> usages, Workload workload, Demand load) {
    usages.add(
        new Usage(
            NETWORK,
            load.networkGbit(),
            nodes.gbit(),
            Unit.GBIT,
            Basis.RULES,
            Remedy.replicas("Give the relays a faster network (--network-gbit)")));
    if (config.get(RelayOptions.BYTE_RATE) > 0) {
      usages.add(byteRate(RelayOptions.BYTE_RATE, load.of(Work.BULK)));
    }
    Demand total = workload.total(replicas);
    double pairs = total.pairs();
    if (config.get(RelayOptions.BYTE_RATE_PER_PAIR) > 0 && pairs > 0) {
      // A second tunnel need not get its share.
      double busyPairs = pairs / workload.tunnels(replicas);
      usages.add(byteRate(RelayOptions.BYTE_RATE_PER_PAIR, total.of(Work.BULK) / busyPairs));
    }
    usages.add(
        Usage.count(
            "relay: ports to another replica",
            pairs
                * Math.max(
                    shareOfHop(workload, replicas.left()),
                    shareOfHop(workload, replicas.deployed())),
            nodes.localPorts(),
            Remedy.replicas("Let endpoints dial each replica (--crossing 0)")));
  }

  private Usage byteRate(Option<Long> option, double gbit) {
    return new Usage(
        "relay: " + option.flag(),
        gbit,
        config.get(option) * Byte.SIZE / 1e9,
        Unit.GBIT,
        Basis.RULES,
        new Remedy(Remedy.Kind.CONFIGURATION, "Raise " + option.flag()));
  }

  /// The share of all pairs that one replica passes on to one other, each in a connection.
  private static double shareOfHop(Workload workload, int replicas) {
    return replicas == 1 ? 0 : workload.crossing(replicas) / replicas / (replicas - 1);
  }
}
