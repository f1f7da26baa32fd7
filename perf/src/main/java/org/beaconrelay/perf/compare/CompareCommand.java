package org.beaconrelay.perf.compare;

import java.io.IOException;
import java.io.Reader;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.beaconrelay.perf.BridgeCasOption;
import org.beaconrelay.perf.Progress;
import org.beaconrelay.perf.ToolCommand;
import org.beaconrelay.perf.load.LatencyTarget;
import org.beaconrelay.perf.load.LoadRunner;
import org.beaconrelay.perf.load.Scenario;
import org.beaconrelay.perf.pairs.Congestion;
import org.beaconrelay.perf.pairs.ForwardedPairs;
import org.beaconrelay.perf.pairs.PairSource;
import org.beaconrelay.perf.results.Figure;
import org.beaconrelay.perf.results.MeasuredRun;
import org.beaconrelay.perf.results.MeasuredRuns;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// `perf/compare`: runs the same scenarios against several relays in turns.
@Command(
    name = "perf/compare",
    description = {
      "Compares the CPU, throughput and latency of relays, or of chains from caller to service.",
      "Each is started afresh for each measurement, unless you set --preheat.",
      "For chains from their start, in short turns, see perf/compare --from-start --help."
    },
    footerHeading = "%n",
    footer =
        """
        The contenders run the scenarios of beacon load in turns. Each has one core,
        and the generator another. The report has the median and range of all rounds,
        and the figures of the first relay divided by those of the others, round by
        round. If the range of a ratio includes 1, the two are "level". With
        --preheat, rounds can be short, so the host changes less between them.

        Relays (need haproxy, nginx-light, libnginx-mod-stream, golang-go and gcc):
          beacon           beacon=LAUNCHER is another version
          beacon-replicas  two replicas, one for all bridges and one for all brokers
          haproxy          splices through large pipes, which suits bulk data
          haproxy-copy     does not splice, as by default, which suits small messages
          nginx            has buffers of 64 KiB
          c                a minimal splice loop: what the kernel alone costs

        perf/peers has all contenders, each with its defaults or faster settings.
        For their current versions, see perf/install-peers --help.
        Endpoints of Beacon dial the relay from both sides. The other relays accept
        one connection and dial the second one. To add a contender, add a script that
        listens on FRONT_PORT of loopback and forwards to BACK_PORT.

        Chains from caller to service (need haproxy, stunnel4 and openssh-server):
          chain-beacon     beacon broker, beacon relay, beacon bridge
          chain-stunnel    stunnel, HAProxy, stunnel
          chain-haproxy    three HAProxy
          chain-ssh        ssh -L, sshd, ssh -R

        stunnel and HAProxy open a TLS 1.3 connection with AES-128 for each caller.
        Session resumption is on, as by default. Beacon and ssh carry callers in
        connections that are already open. CPU is that of all processes of a chain.
        They share one core, so compare the ratios.

        chain-beacon=LAUNCHER is another version. In chain-beacon=ONE=OTHER, relay
        and bridge use the first launcher, and the broker the second.

        Scenarios for chains:
          connections       new connections per second, and CPU for each; each
                            carries one request
          bulk              GiB/s, and CPU for each GiB
          requests          CPU for each request on a connection that stays open
          one-caller        requests per second of one caller
          first-byte        time from opening a connection until its first answer,
                            with one connection each second
          first-byte-burst  the same for 20 at once, one minute after the last ones
          open-connections  resident memory of each end, with 0 and 512 connections

        The first answer is counted in round trips, from one end through the relay to
        the other and back. One takes 100 ms: forwarders delay what the ends and the
        relay send to each other, and add the time of each TCP handshake.

        Scenarios for --path:
          transfers         time of a download and an upload of 200 KiB, 2 MiB and
                            50 MiB; --set idle=5000 adds open connections
          busy-line         time of a small request beside six downloads, or beside
                            uploads with --set direction=up

        On a path, direct is one TCP connection without a relay. Check that it
        reaches the bandwidth that you have set. perf/on-path --help describes the
        path.

        Examples:
          perf/compare --scenario bulk,messages --contender beacon,haproxy
          perf/compare --scenario tunnel --contender beacon-epoll,beacon-io_uring,c
          perf/compare --scenario connections --contender chain-beacon,chain-stunnel
          sudo perf/compare --path 40,100,0 --scenario transfers \\
            --contender chain-beacon,chain-ssh,direct
        """)
public final class CompareCommand extends ToolCommand {
  private static final Path PERF = Path.of(System.getProperty("perf.folder", "."));

  /// The CPU core for all processes of a contender; empty if it shares all with the generator.
  private static final String CORE = System.getProperty("perf.relay-core", "");

  @Option(
      names = "--scenario",
      split = ",",
      paramLabel = "NAME",
      defaultValue = "bulk,bulk-both,messages,churn",
      description = "Files of perf/scenarios or perf/peers/scenarios. Default: ${DEFAULT-VALUE}")
  private List<String> scenarios;

  @Option(
      names = "--contender",
      split = ",",
      paramLabel = "NAME",
      defaultValue = "direct,beacon,haproxy,nginx,go",
      description =
          "Scripts of perf/peers, each with any arguments after =; direct is sockets without a"
              + " relay. The first relay is compared with the others. Default: ${DEFAULT-VALUE}")
  private List<String> contenders;

  @Option(
      names = "--rounds",
      paramLabel = "N",
      defaultValue = "5",
      description = "Measurements of each relay in each scenario. Default: 5")
  private int rounds;

  @Option(
      names = "--set",
      paramLabel = "KEY=VALUE",
      description = "Replaces a value of all scenarios. Repeatable.")
  private @Nullable Map<String, String> changes;

  @Option(
      names = "--preheat",
      paramLabel = "SECONDS",
      description =
          "Starts each relay only once for a scenario, and loads Beacon so long before the first"
              + " round, until Java has compiled it.")
  private int preheatS;

  /// perf/compare has built the path before this program starts.
  @Option(
      names = "--path",
      paramLabel = "MS,MBIT,PERCENT",
      description =
          "Puts the ends of chains on a path with this round trip, bandwidth and loss. Needs root.")
  private @Nullable String path;

  @Option(names = "--out", paramLabel = "FILE", description = "Writes all figures as JSON.")
  private @Nullable Path out;

  /// With more than one, perf/compare gives no core to anybody alone.
  @Option(
      names = "--threads",
      paramLabel = "N",
      defaultValue = "1",
      description =
          "Event loops of Beacon, and threads of HAProxy. With more than one, they share all cores"
              + " with the generator. Default: 1")
  private int threads;

  @Mixin private BridgeCasOption bridgeCas = new BridgeCasOption();

  private final Map<String, Contender> running = new HashMap<>();

  static void main(String[] arguments) {
    System.exit(ToolCommand.run(new CompareCommand(), arguments));
  }

  @Override
  public Integer call() throws IOException, InterruptedException {
    if (rounds < 1 || threads < 1 || preheatS < 0) {
      throw new IllegalArgumentException(
          "--rounds and --threads are 1 or more, and --preheat 0 or more");
    }
    if (out != null) {
      requireWritable(out);
    }
    List<Scenario> all = new ArrayList<>();
    for (String name : scenarios) {
      all.add(Scenario.read(scenario(name), changes == null ? Map.of() : changes));
      if (all.getLast().settings().containsKey(LatencyTarget.KEY)) {
        throw new IllegalArgumentException("only beacon load judges latency: remove p99");
      }
      if (preheatS > 0 && !all.getLast().settings().containsKey("duration")) {
        throw new IllegalArgumentException(
            "--preheat: the scenario %s has no duration".formatted(name));
      }
    }
    for (String name : contenders) {
      if (!name.equals(MeasuredRun.DIRECT) && !Files.isExecutable(script(name))) {
        throw new IllegalArgumentException("--contender %s: no %s".formatted(name, script(name)));
      }
      if (threads > 1 && !name.matches("direct|haproxy(-copy)?|beacon(-epoll|-io_uring|=.*)?")) {
        throw new IllegalArgumentException(
            "--contender %s: --threads works only with beacon and haproxy".formatted(name));
      }
      if (path != null && !name.equals(MeasuredRun.DIRECT) && !name.contains("chain-")) {
        throw new IllegalArgumentException(
            "--contender %s: --path needs chains, such as chain-beacon".formatted(name));
      }
    }
    Map<String, String> facts = MeasuredRuns.facts(commandLine());
    facts.put("cores", CORE.isEmpty() ? "shared with the generator" : "one, without the generator");
    facts.put("path", path == null ? "loopback" : path + " (round trip in ms, Mbit/s, loss in %)");
    try (PairSource direct = direct()) {
      facts.put(Congestion.FACT, Congestion.of(direct));
    }
    String peers = peerVersions();
    if (!peers.isEmpty()) {
      facts.put("peers", peers);
    }
    List<MeasuredRun> runs = new ArrayList<>();
    for (Scenario scenario : all) {
      runs.addAll(compare(scenario));
    }
    Progress.end();
    MeasuredRuns result = new MeasuredRuns(facts, runs);
    System.out.print(result.toText());
    if (out != null) {
      result.write(out);
    }
    return 0;
  }

  private String peerVersions() throws IOException {
    ProcessBuilder versions = new ProcessBuilder(script("versions").toString());
    versions.command().addAll(contenders);
    try (Reader output =
        versions.redirectError(ProcessBuilder.Redirect.INHERIT).start().inputReader()) {
      return output.readAllAsString().strip();
    }
  }

  /// Scenarios that make sense only in a comparison are not among the scenarios of `beacon load`.
  static Path scenario(String name) {
    Path own = PERF.resolve("peers/scenarios/" + name + ".properties");
    return Files.exists(own) && !Files.isRegularFile(Path.of(name)) ? own : Path.of(name);
  }

  private static Path script(String name) {
    return PERF.resolve("peers").resolve(Contender.words(name).getFirst());
  }

  private PairSource direct() throws IOException {
    return path == null
        ? ForwardedPairs.direct()
        : ForwardedPairs.direct(
            InetAddress.ofLiteral(System.getenv("END_HOST")),
            InetAddress.ofLiteral(System.getenv("MIRROR_HOST")));
  }

  private List<MeasuredRun> compare(Scenario scenario) throws IOException, InterruptedException {
    List<MeasuredRun> runs = new ArrayList<>();
    try {
      for (int round = 1; round <= rounds; round++) {
        for (String name : contenders) {
          Progress.begin("%s %d/%d: %s".formatted(scenario.name(), round, rounds, name));
          runs.add(
              new MeasuredRun(scenario.name(), scenario.settings(), name, measure(scenario, name)));
          if (preheatS == 0) {
            stopAll();
          }
        }
      }
      return runs;
    } finally {
      stopAll();
    }
  }

  private Map<Figure, Double> measure(Scenario scenario, String name)
      throws IOException, InterruptedException {
    if (name.equals(MeasuredRun.DIRECT)) {
      try (PairSource direct = direct()) {
        return new LoadRunner(scenario, direct, null).run();
      }
    }
    Contender relay = running.get(name);
    if (relay == null) {
      List<String> launcher = new ArrayList<>(List.of("env", "PEER_THREADS=" + threads));
      if (!CORE.isEmpty()) {
        launcher.addAll(List.of("taskset", "-c", CORE));
      }
      relay =
          Contender.start(
              PERF.resolve("peers"), name, launcher, scenario.roundTrip(), bridgeCas.count());
      running.put(name, relay);
      if (preheatS > 0 && name.contains("beacon")) {
        var _ =
            new LoadRunner(
                    scenario.with(Map.of("duration", preheatS + "s")),
                    relay.pairs(),
                    relay.process())
                .run();
      }
    }
    return new LoadRunner(scenario, relay.pairs(), relay.process()).run();
  }

  private void stopAll() throws IOException {
    for (Contender relay : List.copyOf(running.values())) {
      running.remove(relay.name());
      relay.close();
    }
  }
}
