package org.beaconrelay.perf.plan;

import java.nio.file.Path;
import java.util.EnumSet;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalDouble;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.stream.DoubleStream;
import java.util.stream.Stream;
import org.beaconrelay.app.options.BridgeOptions;
import org.beaconrelay.app.options.BrokerOptions;
import org.beaconrelay.app.options.OptionValues;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/// The options of `beacon plan` that state the question. [Assumptions] changes copies of them.
final class QuestionOptions implements Cloneable {
  private static final double MIN_AMOUNT = 1e-4;
  private static final double MAX_AMOUNT = 1e8;
  private static final double MAX_BROKERS = 1e8;
  static final int MAX_PORTS = 65_535;
  private static final int MIN_OPEN_FILES = 1_024;

  @Option(names = "--config", paramLabel = "FILE", description = "The configuration of your relay.")
  @Nullable Path config;

  @Option(
      names = "--bridge-config",
      paramLabel = "FILE",
      description = "The configuration of your bridges.")
  @Nullable Path bridgeConfig;

  @Option(
      names = "--clusters",
      paramLabel = "N",
      description =
          "Clusters or sites that call the service. Default with --brokers or --bridges: 1")
  @Nullable Integer clusters;

  @Option(
      names = "--brokers",
      paramLabel = "N",
      description =
          "Brokers in each cluster: with sidecars, its pods. Default: 2, which all its pods share")
  @Nullable Integer brokers;

  @Option(
      names = "--invitation-per-pod",
      description = "Each broker has its own invitation. Default: those of a cluster share one")
  boolean invitationPerPod;

  @Option(
      names = "--connections",
      paramLabel = "N",
      description = "Connections that each broker keeps open. Default: 1")
  double connections = 1;

  @Option(
      names = "--replicas",
      paramLabel = "N",
      description =
          "Replicas of the relay. Default: 3, or as many as the load needs with a spare one")
  @Nullable Integer replicas;

  @Option(
      names = "--bridges",
      paramLabel = "N",
      description =
          "Bridges that the brokers use. Default: 2, or as many as the load needs with a spare one")
  @Nullable Integer bridges;

  @Option(
      names = "--requests-per-second",
      paramLabel = "N",
      description = "Requests of all clusters together.")
  double requests;

  @Option(
      names = "--request-kib",
      paramLabel = "N",
      converter = UnitConverters.Kib.class,
      description = "Size of a request with its answer. Default: 8")
  double requestKib = 8;

  @Option(
      names = "--round-trip-ms",
      paramLabel = "N",
      description = "Round trip between a relay and the farthest bridge or broker. Default: 20")
  double roundTripMs = 20;

  @Option(
      names = "--recovery-seconds",
      paramLabel = "N",
      description =
          "How long callers may wait after a restart of all replicas, up to 60. Default: 30")
  double recoveryS = Objects.requireNonNull(BrokerOptions.WAIT_TIMEOUT.defaultValue()).toSeconds();

  @Option(
      names = "--crossing",
      paramLabel = "PERCENT",
      description =
          "Share of pairs whose ends are at different replicas: 0 if endpoints dial each replica."
              + " Default: as behind a load balancer, or 0 if the load needs that")
  @Nullable Double crossing;

  @Option(
      names = "--pairs",
      paramLabel = "N",
      description =
          "Pairs that are open at once. Each is a whole tunnel, not a caller's connection.")
  double pairs;

  @Option(
      names = "--waiting",
      paramLabel = "N",
      description = "Links that wait for a counterpart. A bridge waits at each replica.")
  double waiting;

  @Option(names = "--pairings-per-second", paramLabel = "N", description = "New pairs.")
  double pairings;

  @Option(
      names = "--messages-per-second",
      paramLabel = "N",
      description = "Small messages of all pairs.")
  double messages;

  @Option(
      names = "--gbit-per-second",
      paramLabel = "N",
      converter = UnitConverters.Gbit.class,
      description = "Bulk data of all pairs, both directions together.")
  double gbit;

  @Option(
      names = "--cores",
      paramLabel = "N",
      description = "Cores of a node. Default: 2 to 16, as the load needs")
  @Nullable Double cores;

  @Option(
      names = "--memory-mib",
      paramLabel = "N",
      converter = UnitConverters.Mib.class,
      description = "Memory of a node. Default: 1 to 64 GiB, as the load needs")
  @Nullable Long memoryMib;

  @Option(
      names = "--bridge-cores",
      paramLabel = "N",
      description = "Cores of the node of a bridge. Default: --cores")
  @Nullable Double bridgeCores;

  @Option(
      names = "--bridge-memory-mib",
      paramLabel = "N",
      converter = UnitConverters.Mib.class,
      description = "Memory of the node of a bridge. Default: --memory-mib")
  @Nullable Long bridgeMemoryMib;

  @Option(
      names = "--network-gbit",
      paramLabel = "N",
      converter = UnitConverters.Gbit.class,
      description = "Bandwidth of a node, in each direction. Default: 1 to 25, as the load needs")
  @Nullable Double networkGbit;

  @Option(
      names = "--open-files",
      paramLabel = "N",
      description = "File descriptors that a process may have. Default: as many as it needs")
  @Nullable Integer openFiles;

  @Option(
      names = "--local-ports",
      paramLabel = "N",
      description = "Size of net.ipv4.ip_local_port_range. Default: 28232, as in Linux")
  int localPorts = BridgeNeeds.USUAL_PORTS;

  @Option(
      names = "--port-reuse",
      description =
          "Closed connections block no ports of a bridge: callers keep their connections, the"
              + " service is on loopback, or net.ipv4.tcp_tw_reuse is 1.")
  boolean portReuse;

  @Option(
      names = "--headroom",
      paramLabel = "PERCENT",
      description = "Share of each ceiling that stays free. Default: 30")
  int headroom = 30;

  @Option(
      names = "--p99-ms",
      paramLabel = "N",
      description =
          "Target for the latency of 99 %% of requests, in the commands that check the answer. The"
              + " plan itself does not predict latency.")
  @Nullable Double p99Ms;

  @Override
  public QuestionOptions clone() {
    try {
      return (QuestionOptions) super.clone();
    } catch (CloneNotSupportedException e) {
      throw new AssertionError(e);
    }
  }

  /// @throws IllegalArgumentException if the question is wrong
  void check() {
    require(
        DoubleStream.of(
                pairs,
                waiting,
                pairings,
                messages,
                gbit,
                clusters(),
                connections,
                requests,
                requestKib,
                roundTripMs)
            .allMatch(amount -> amount == 0 || isAmount(amount)),
        "each part of the load is 0, or a number from 0.0001 to 100 million");
    require(
        brokers() >= 1
            && (bridges == null || bridges >= 1)
            && (crossing == null || (crossing >= 0 && crossing <= 100)),
        "--brokers and --bridges are 1 or more, and --crossing 0 to 100 percent");
    require(
        (double) clusters() * brokers() <= MAX_BROKERS, "a plan has at most 100 million brokers");
    require(
        recoveryS >= 1 && recoveryS <= Recovery.MAX_S,
        "--recovery-seconds is 1 to %.0f: open connections can be reset after that"
            .formatted(Recovery.MAX_S));
    require(requests == 0 || clusters() > 0, "--requests-per-second needs --clusters or --brokers");
    require(
        clusters() > 0 || !given().isEmpty(),
        "name the load to plan for, such as --clusters 50 --requests-per-second 1000");
    require(p99Ms == null || isAmount(p99Ms), "--p99-ms is more than 0, up to 100 million");
    require(headroom >= 0 && headroom <= 90, "--headroom is 0 to 90 percent");
    require(
        replicas == null || (replicas >= 1 && replicas <= Replicas.MAX),
        "--replicas is 1 to %d: for more, plan several groups".formatted(Replicas.MAX));
    require(
        Stream.<@Nullable Number>of(cores, bridgeCores, memoryMib, bridgeMemoryMib, networkGbit)
            .allMatch(size -> size == null || isAmount(size.doubleValue())),
        "the cores, the memory and the network of a node are more than 0, up to 100 million");
    require(
        openFiles == null || openFiles >= MIN_OPEN_FILES,
        "--open-files is %d or more".formatted(MIN_OPEN_FILES));
    require(
        localPorts >= 1 && localPorts <= MAX_PORTS,
        "--local-ports is 1 to %d".formatted(MAX_PORTS));
  }

  /// Call [#check] first.
  CapacityPlan.Question question(OptionValues relay, OptionValues bridge) {
    Double coresOfBridge = bridgeCores == null ? cores : bridgeCores;
    Long mibOfBridge = bridgeMemoryMib == null ? memoryMib : bridgeMemoryMib;
    Set<Sizing.Choice> open = EnumSet.allOf(Sizing.Choice.class);
    open.removeIf(
        choice ->
            switch (choice) {
              case BRIDGES -> bridges != null;
              case CROSSING -> crossing != null;
              case RELAY_CORES -> cores != null;
              case BRIDGE_CORES -> coresOfBridge != null;
              case RELAY_MEMORY -> memoryMib != null;
              case BRIDGE_MEMORY -> mibOfBridge != null;
              case RELAY_NETWORK, BRIDGE_NETWORK -> networkGbit != null;
            });
    return new CapacityPlan.Question(
        workload(bridge.get(BridgeOptions.POOL)),
        nodes(cores, memoryMib, relay),
        nodes(coresOfBridge, mibOfBridge, bridge),
        replicas == null ? OptionalInt.empty() : OptionalInt.of(replicas),
        headroom / 100.0,
        open);
  }

  static void require(boolean holds, String rule) {
    if (!holds) {
      throw new IllegalArgumentException(rule);
    }
  }

  private static boolean isAmount(double amount) {
    return amount >= MIN_AMOUNT && amount <= MAX_AMOUNT;
  }

  private Demand given() {
    return new Demand(
        Map.of(Work.PAIRINGS, pairings, Work.MESSAGES, messages, Work.BULK, gbit), pairs, waiting);
  }

  private Workload workload(int pool) {
    return new Workload(
        given(),
        clusters() == 0 ? Fleet.NONE : fleet(),
        crossing == null ? OptionalDouble.empty() : OptionalDouble.of(crossing / 100),
        pool,
        roundTripMs / 1e3,
        recoveryS);
  }

  private int clusters() {
    boolean namesEndpoints =
        Stream.of(brokers, bridges, bridgeCores, bridgeMemoryMib).anyMatch(Objects::nonNull);
    return Objects.requireNonNullElse(clusters, namesEndpoints ? 1 : 0);
  }

  int brokers() {
    return Objects.requireNonNullElse(brokers, Sizing.USUAL_BROKERS);
  }

  private Fleet fleet() {
    return new Fleet(
        clusters(),
        brokers(),
        invitationPerPod ? (double) clusters() * brokers() : clusters(),
        invitationPerPod ? 1 : brokers(),
        Objects.requireNonNullElse(bridges, Sizing.USUAL_BRIDGES),
        connections,
        requests,
        requestKib * (1 << 10),
        portReuse);
  }

  /// An open size is 1 until [Sizing] replaces it.
  private Nodes nodes(
      @Nullable Double givenCores, @Nullable Long givenMib, OptionValues ownConfig) {
    return new Nodes(
        Objects.requireNonNullElse(givenCores, 1.0),
        Objects.requireNonNullElse(givenMib, 1L) << 20,
        Objects.requireNonNullElse(networkGbit, 1.0),
        openFiles == null ? OptionalLong.empty() : OptionalLong.of(openFiles),
        localPorts,
        ownConfig);
  }
}
