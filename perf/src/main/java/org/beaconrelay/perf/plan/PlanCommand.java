package org.beaconrelay.perf.plan;

import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalDouble;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.DoubleStream;
import java.util.stream.Stream;
import org.beaconrelay.app.options.BridgeOptions;
import org.beaconrelay.app.options.BrokerOptions;
import org.beaconrelay.app.options.OptionValues;
import org.beaconrelay.perf.Progress;
import org.beaconrelay.perf.RelayConfiguration;
import org.beaconrelay.perf.ToolCommand;
import org.beaconrelay.perf.results.MeasuredRun;
import org.beaconrelay.perf.results.MeasuredRuns;
import org.beaconrelay.perf.results.Page;
import org.beaconrelay.perf.results.Section;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/// `beacon plan`: prints a deployment for a load, and its ceilings.
@Command(
    name = "beacon plan",
    description =
        "Says which relays and bridges a load needs, up to which ceiling, and with which settings.",
    sortOptions = false,
    footer = {
      "",
      "Examples:",
      "  beacon plan --clusters 20 --requests-per-second 2000 --port-reuse --gbit-per-second 2",
      "  beacon plan --calibrate --clusters 200 --requests-per-second 2000 --html plan.html"
    })
public final class PlanCommand extends ToolCommand {
  private static final double MIN_AMOUNT = 1e-4;
  private static final double MAX_AMOUNT = 1e8;
  private static final double MAX_BROKERS = 1e8;
  private static final int MAX_PORTS = 65_535;
  private static final int MIN_OPEN_FILES = 1_024;

  @Spec private @Nullable CommandSpec command;

  @Parameters(
      paramLabel = "RESULT",
      description =
          "Files written by --out, or by beacon load --out. Default: the published measurements")
  private List<Path> files = List.of();

  @Option(
      names = "--calibrate",
      description =
          "Instead of RESULT: measures relay, bridge and broker on this host, for eight minutes.")
  private boolean calibrate;

  @Option(names = "--config", paramLabel = "FILE", description = "The configuration of your relay.")
  private @Nullable Path config;

  @Option(
      names = "--bridge-config",
      paramLabel = "FILE",
      description = "The configuration of your bridges.")
  private @Nullable Path bridgeConfig;

  @Option(
      names = "--clusters",
      paramLabel = "N",
      description = "Clusters with brokers. Default with --brokers or --bridges: 1")
  private @Nullable Integer clusters;

  @Option(
      names = "--brokers",
      paramLabel = "N",
      description = "Brokers in each cluster. Default: 2, as the chart installs for all pods")
  private @Nullable Integer pods;

  @Option(
      names = "--invitation-per-pod",
      description = "Each broker has its own invitation. Default: those of a cluster share one")
  private boolean invitationPerPod;

  @Option(
      names = "--connections",
      paramLabel = "N",
      description = "Connections that each broker keeps open. Default: 1")
  private double connections = 1;

  @Option(
      names = "--replicas",
      paramLabel = "N",
      description =
          "Replicas of the relay. Default: 3, or as many as the load needs with a spare one")
  private @Nullable Integer replicas;

  @Option(
      names = "--bridges",
      paramLabel = "N",
      description =
          "Bridges that the brokers use. Default: 2, or as many as the load needs with a spare one")
  private @Nullable Integer bridges;

  @Option(
      names = "--requests-per-second",
      paramLabel = "N",
      description = "Requests of all clusters together.")
  private double requests;

  @Option(
      names = "--request-kib",
      paramLabel = "N",
      description = "Size of a request with its answer. Default: 8")
  private double requestKib = 8;

  @Option(
      names = "--round-trip-ms",
      paramLabel = "N",
      description = "Round trip between a relay and the farthest bridge or broker. Default: 20")
  private double roundTripMs = 20;

  @Option(
      names = "--recovery-seconds",
      paramLabel = "N",
      description =
          "How long callers may wait after a restart of all replicas, up to 60. Default: 30")
  private double recoveryS =
      Objects.requireNonNull(BrokerOptions.WAIT_TIMEOUT.defaultValue()).toSeconds();

  @Option(
      names = "--crossing",
      paramLabel = "PERCENT",
      description =
          "Share of pairs whose ends are at different replicas: 0 if endpoints dial each replica."
              + " Default: as behind a load balancer, or 0 if the load needs that")
  private @Nullable Double crossing;

  @Option(
      names = "--pairs",
      paramLabel = "N",
      description =
          "Pairs that are open at once. Each is a whole tunnel, not a caller's connection.")
  private double pairs;

  @Option(
      names = "--waiting",
      paramLabel = "N",
      description = "Links that wait for a counterpart. A bridge waits at each replica.")
  private double waiting;

  @Option(names = "--pairings-per-second", paramLabel = "N", description = "New pairs.")
  private double pairings;

  @Option(
      names = "--messages-per-second",
      paramLabel = "N",
      description = "Small messages of all pairs.")
  private double messages;

  @Option(
      names = "--gbit-per-second",
      paramLabel = "N",
      description = "Bulk data of all pairs, both directions together.")
  private double gbit;

  @Option(
      names = "--cores",
      paramLabel = "N",
      description = "Cores of a node. Default: 2 to 16, as the load needs")
  private @Nullable Double cores;

  @Option(
      names = "--memory-mib",
      paramLabel = "N",
      description = "Memory of a node. Default: 1 to 64 GiB, as the load needs")
  private @Nullable Long memoryMib;

  @Option(
      names = "--bridge-cores",
      paramLabel = "N",
      description = "Cores of the node of a bridge. Default: --cores")
  private @Nullable Double bridgeCores;

  @Option(
      names = "--bridge-memory-mib",
      paramLabel = "N",
      description = "Memory of the node of a bridge. Default: --memory-mib")
  private @Nullable Long bridgeMemoryMib;

  @Option(
      names = "--network-gbit",
      paramLabel = "N",
      description = "Bandwidth of a node, in each direction. Default: 1 to 25, as the load needs")
  private @Nullable Double networkGbit;

  @Option(
      names = "--open-files",
      paramLabel = "N",
      description = "File descriptors that a process may have. Default: as many as it needs")
  private @Nullable Integer openFiles;

  @Option(
      names = "--local-ports",
      paramLabel = "N",
      description = "Size of net.ipv4.ip_local_port_range. Default: 28232, as in Linux")
  private int localPorts = BridgePlan.USUAL_PORTS;

  @Option(
      names = "--port-reuse",
      description =
          "Closed connections block no ports of a bridge: callers keep their connections, the"
              + " service is on loopback, or net.ipv4.tcp_tw_reuse is 1.")
  private boolean portReuse;

  @Option(
      names = "--headroom",
      paramLabel = "PERCENT",
      defaultValue = "30",
      description = "Share of each ceiling that stays free. Default: 30")
  private int headroom;

  @Option(
      names = "--check",
      paramLabel = "RESULT",
      description =
          "A result with load=mixed that the estimate is not based on. Repeatable. The"
              + " report says how far the prediction was off.")
  private List<Path> checks = List.of();

  @Option(
      names = "--checks",
      paramLabel = "N",
      description = "With --calibrate: also measures so many random loads, and compares.")
  private int randomChecks;

  @Option(
      names = "--out",
      paramLabel = "FILE",
      description =
          "With --calibrate: writes the measurements to this file, as a RESULT for other"
              + " questions.")
  private @Nullable Path out;

  @Option(
      names = "--html",
      paramLabel = "FILE",
      description = "Writes the report to this file, too, as a page.")
  private @Nullable Path page;

  static void main(String[] arguments) {
    System.exit(ToolCommand.run(new PlanCommand(), arguments));
  }

  @Override
  public Integer call() throws IOException, InterruptedException {
    RelayConfiguration relay = RelayConfiguration.read(config);
    CapacityPlan.Question question =
        question(relay.values(), RelayConfiguration.read(BridgeOptions.ALL, bridgeConfig));
    checkSources();
    List<MeasuredRun> others = read(checks);
    MeasuredRuns published = Costs.published();
    MeasuredRuns own;
    if (calibrate) {
      Map<String, String> facts = MeasuredRuns.facts(commandLine());
      Calibration calibration = Calibration.measure(relay, randomChecks, published.runs());
      own = new MeasuredRuns(facts, calibration.runs);
      others.addAll(calibration.checks);
      if (out != null) {
        own.write(out);
      }
    } else {
      Map<String, String> facts =
          files.isEmpty() ? Map.of() : MeasuredRuns.read(files.getFirst()).facts();
      own = new MeasuredRuns(facts, read(files));
    }
    report(question, new Evidence(own, published), others);
    return 0;
  }

  private CapacityPlan.Question question(OptionValues relay, OptionValues bridge) {
    Workload workload = workload(bridge.get(BridgeOptions.POOL));
    require(headroom >= 0 && headroom <= 90, "--headroom is 0 to 90 percent");
    require(
        replicas == null || (replicas >= 1 && replicas <= Replicas.MAX),
        "--replicas is 1 to %d: for more, plan several groups".formatted(Replicas.MAX));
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
        workload,
        nodes(cores, memoryMib, relay),
        nodes(coresOfBridge, mibOfBridge, bridge),
        replicas == null ? OptionalInt.empty() : OptionalInt.of(replicas),
        headroom / 100.0,
        open);
  }

  private static void require(boolean holds, String rule) {
    if (!holds) {
      throw new IllegalArgumentException(rule);
    }
  }

  private static boolean isAmount(double amount) {
    return amount >= MIN_AMOUNT && amount <= MAX_AMOUNT;
  }

  private Workload workload(int pool) {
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
        pods() >= 1
            && (bridges == null || bridges >= 1)
            && (crossing == null || (crossing >= 0 && crossing <= 100)),
        "--brokers and --bridges are 1 or more, and --crossing 0 to 100 percent");
    require((double) clusters() * pods() <= MAX_BROKERS, "a plan has at most 100 million brokers");
    require(
        recoveryS >= 1 && recoveryS <= Recovery.MAX_S,
        "--recovery-seconds is 1 to %.0f: open connections can be reset after that"
            .formatted(Recovery.MAX_S));
    require(requests == 0 || clusters() > 0, "--requests-per-second needs --clusters or --brokers");
    Demand given =
        new Demand(
            Map.of(Work.PAIRINGS, pairings, Work.MESSAGES, messages, Work.BULK, gbit),
            pairs,
            waiting);
    require(
        clusters() > 0 || !given.isEmpty(),
        "name the load to plan for, such as --clusters 50 --requests-per-second 1000");
    return new Workload(
        given,
        clusters() == 0 ? Fleet.NONE : fleet(),
        crossing == null ? OptionalDouble.empty() : OptionalDouble.of(crossing / 100),
        pool,
        roundTripMs / 1e3,
        recoveryS);
  }

  private int clusters() {
    boolean namesEndpoints =
        Stream.of(pods, bridges, bridgeCores, bridgeMemoryMib).anyMatch(Objects::nonNull);
    return Objects.requireNonNullElse(clusters, namesEndpoints ? 1 : 0);
  }

  private int pods() {
    return Objects.requireNonNullElse(pods, Sizing.USUAL_BROKERS);
  }

  private Fleet fleet() {
    return new Fleet(
        clusters(),
        pods(),
        invitationPerPod ? (double) clusters() * pods() : clusters(),
        invitationPerPod ? 1 : pods(),
        Objects.requireNonNullElse(bridges, Sizing.USUAL_BRIDGES),
        connections,
        requests,
        requestKib * (1 << 10),
        portReuse);
  }

  /// An open size is 1 until [Sizing] replaces it.
  private Nodes nodes(
      @Nullable Double givenCores, @Nullable Long givenMib, OptionValues ownConfig) {
    double ownCores = Objects.requireNonNullElse(givenCores, 1.0);
    long mib = Objects.requireNonNullElse(givenMib, 1L);
    double gbitOfNode = Objects.requireNonNullElse(networkGbit, 1.0);
    require(
        isAmount(ownCores) && isAmount((double) mib) && isAmount(gbitOfNode),
        "the cores, the memory and the network of a node are more than 0, up to 100 million");
    require(
        openFiles == null || openFiles >= MIN_OPEN_FILES,
        "--open-files is %d or more".formatted(MIN_OPEN_FILES));
    require(
        localPorts >= 1 && localPorts <= MAX_PORTS,
        "--local-ports is 1 to %d".formatted(MAX_PORTS));
    return new Nodes(
        ownCores,
        mib << 20,
        gbitOfNode,
        openFiles == null ? OptionalLong.empty() : OptionalLong.of(openFiles),
        localPorts,
        ownConfig);
  }

  /// Finds mistakes before the measurement, and not after it.
  private void checkSources() {
    require(
        !calibrate || files.isEmpty(),
        "either add --calibrate, or name results of beacon load --out");
    require(
        randomChecks >= 0 && (calibrate || (randomChecks == 0 && out == null)),
        "--checks is 0 or more. It needs --calibrate, and so does --out");
    requireOutputs(out, page);
  }

  private static List<MeasuredRun> read(List<Path> files) throws IOException {
    List<MeasuredRun> runs = new ArrayList<>();
    for (Path file : files) {
      for (MeasuredRun run : MeasuredRuns.read(file).runs()) {
        if (run.carriedAll()) {
          runs.add(run);
        } else {
          Progress.say(
              "%s: a run does not count, because part of its load was rejected or left out, or it has ended early."
                  .formatted(file));
        }
      }
    }
    return runs;
  }

  private void report(CapacityPlan.Question question, Evidence evidence, List<MeasuredRun> others)
      throws IOException {
    Sizing sizing = new Sizing(question, evidence.costs());
    List<Section> all = new ArrayList<>(new PlanText(sizing, evidence).sections());
    all.addAll(new Checks(others, sizing.costs()).sections());
    PrintWriter printed = Objects.requireNonNull(command).commandLine().getOut();
    printed.print(all.stream().map(Section::toString).collect(Collectors.joining("\n")));
    printed.flush();
    if (page != null) {
      Files.writeString(page, Page.of("Capacity of Beacon Relay", all));
    }
  }
}
