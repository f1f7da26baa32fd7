package org.beaconrelay.perf.load;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.HdrHistogram.Histogram;
import org.beaconrelay.app.values.BadValueException;
import org.beaconrelay.app.values.HostPorts;
import org.beaconrelay.app.values.Pins;
import org.beaconrelay.base.net.HostPort;
import org.beaconrelay.base.text.TypedText;
import org.beaconrelay.endpoint.tls.RelayTrust;
import org.beaconrelay.perf.BridgeCasOption;
import org.beaconrelay.perf.Folders;
import org.beaconrelay.perf.MeasuredProcess;
import org.beaconrelay.perf.OwnRelay;
import org.beaconrelay.perf.Progress;
import org.beaconrelay.perf.RelayConfiguration;
import org.beaconrelay.perf.ToolCommand;
import org.beaconrelay.perf.fleet.Brokers;
import org.beaconrelay.perf.pairs.Congestion;
import org.beaconrelay.perf.pairs.ForwardedPairs;
import org.beaconrelay.perf.pairs.PairSource;
import org.beaconrelay.perf.results.Baseline;
import org.beaconrelay.perf.results.Figure;
import org.beaconrelay.perf.results.MeasuredRun;
import org.beaconrelay.perf.results.MeasuredRuns;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.ParseResult;
import picocli.CommandLine.Spec;

/// `beacon load`: runs a scenario against a relay or a chain, and prints what it has measured.
@Command(
    name = "beacon load",
    description =
        "Loads a relay, or a whole chain of relay, bridge and brokers. Measures latency,"
            + " throughput, CPU and memory.",
    exitCodeListHeading = "Exit codes:%n",
    exitCodeList = {
      "0:everything that was sent has arrived, within the target for latency if there is one",
      "1:the run failed, load or latency was too high, or the relay has rejected links",
      "64:the command line or the scenario is wrong",
      "130:stopped by Ctrl-C"
    })
public final class LoadCommand extends ToolCommand {
  /// The fact that says why a run has ended early.
  static final String PARTIAL = "partial";

  /// From this round trip on, the path can limit a rate.
  private static final Duration DISTANT = Duration.ofMillis(10);

  @Parameters(
      paramLabel = "SCENARIO",
      arity = "0..1",
      description =
          "A file, or the name of a scenario that comes with Beacon, such as chain, pairing,"
              + " keepalive, accounting, messages or bulk.")
  private @Nullable Path file;

  @Option(
      names = "--relay",
      paramLabel = "HOST:PORT",
      description = "The relay. Without it, one is started on this host.")
  private @Nullable String relay;

  @Option(
      names = "--config",
      paramLabel = "FILE",
      description =
          "For a relay that is started: takes the options that change its cost from this file.")
  private @Nullable Path config;

  @Option(
      names = "--relay-pin",
      paramLabel = "SHA256",
      description =
          "The hash of its certificate, from its ready line. Needed unless the"
              + " relay runs with --tls off.")
  private @Nullable String pin;

  @Option(
      names = "--serve",
      paramLabel = "[HOST:]PORT",
      description =
          "Instead of a scenario: runs the test service for chain, until Ctrl-C. Put it behind a"
              + " bridge. The default host is 127.0.0.1.")
  private @Nullable String serve;

  @Option(
      names = "--set",
      paramLabel = "KEY=VALUE",
      description =
          "Replaces a value of the scenario. Repeatable. With p99=50ms, the run fails unless 99 %%"
              + " of its latencies are at most 50 ms.")
  private Map<String, String> changes = Map.of();

  @Option(
      names = "--out",
      paramLabel = "FILE",
      description = "Writes the results to this file as JSON with units. beacon plan reads it.")
  private @Nullable Path out;

  @Option(
      names = "--html",
      paramLabel = "FILE",
      description = "Writes a page with the latency by percentile, and rate and latency over time.")
  private @Nullable Path page;

  @Option(
      names = "--histogram-log",
      paramLabel = "FILE",
      description =
          "Writes the latencies, or the times between keepalive probes, as an interval log of"
              + " HdrHistogram, in nanoseconds.")
  private @Nullable Path histogramLog;

  @Option(
      names = "--csv",
      paramLabel = "FILE",
      description = "For accounting: writes the bytes of each link, as sent and as logged.")
  private @Nullable Path csv;

  @Option(
      names = "--baseline",
      paramLabel = "FILE",
      description = "Compares the run with an earlier result of --out, also in the plot.")
  private @Nullable Path baselineFile;

  @Mixin private BridgeCasOption bridgeCas = new BridgeCasOption();

  @Mixin private ChainOptions chain = new ChainOptions();

  @Spec private @Nullable CommandSpec spec;

  private final Map<String, String> facts = new LinkedHashMap<>();
  private final List<MeasuredRun> runs = new ArrayList<>();
  private Map<String, String> settings = Map.of();

  static void main(String[] arguments) {
    System.exit(ToolCommand.run(new LoadCommand(), arguments));
  }

  @Override
  public Integer call() throws IOException, InterruptedException {
    ParseResult given = Objects.requireNonNull(spec).commandLine().getParseResult();
    if (serve != null) {
      if (given.matchedArgs().size() > 1) {
        throw new IllegalArgumentException("--serve takes no scenario and no other option");
      }
      ServeCommand.run(serve);
      return 0;
    }
    if (file == null) {
      throw new IllegalArgumentException("name a scenario, such as chain or pairing. See --help");
    }
    Scenario scenario = Scenario.read(file, changes);
    if (!scenario.roundTrip().isZero()
        && !changes.containsKey("round-trip")) { // only perf/compare adds that delay
      scenario = scenario.with(Map.of("round-trip", "0s"));
    }
    if (relay == null ? pin != null : config != null) {
      throw new IllegalArgumentException("--relay-pin needs --relay, and --config excludes it");
    }
    boolean isChain = scenario.load() == Scenario.Kind.CHAIN;
    ChainOptions.check(scenario, given, changes.keySet());
    LatencyTarget target = LatencyTarget.of(scenario);
    checkOutputs(scenario);
    Baseline baseline =
        baselineFile == null ? null : Baseline.read(baselineFile, scenario.load().toString());
    facts.putAll(MeasuredRuns.facts(commandLine()));
    try (StopSignal signal = new StopSignal();
        Timeline timeline = new Timeline(histogramLog)) {
      try {
        if (chain.isDeployed()) {
          runAtBrokers(scenario, timeline);
        } else if (isChain) {
          runOwnChain(scenario, timeline);
        } else if (relay == null) {
          runOwn(scenario, timeline);
        } else {
          runAt(relay, scenario, timeline);
        }
      } catch (IOException | InterruptedException | OutOfMemoryError e) {
        Thread.interrupted(); // it would close the files of the report
        String why = signal.hasArrived() ? "stopped by a signal" : Shortage.explain(e);
        Progress.say("beacon load: " + why);
        if (timeline.seconds().isEmpty()) {
          nameOlderFiles();
          return 1;
        }
        facts.put(PARTIAL, why);
        runs.add(
            new MeasuredRun(
                scenario.name(),
                settings,
                isChain ? MeasuredRun.CHAIN : MeasuredRun.RELAY,
                LoadRunner.partial(scenario, timeline)));
      }
      runs.add(target.addTo(runs.removeLast()));
      Histogram latenciesNs =
          scenario.measuresLatency() ? timeline.total() : new Histogram(Timeline.DIGITS);
      if (runs.getLast().carriedAll()) {
        timeline.say(target.verdict(latenciesNs));
      }
      report(scenario, target, timeline, baseline);
      return runs.getLast().carriedAll() && !target.isMissed(latenciesNs) ? 0 : 1;
    }
  }

  private void nameOlderFiles() {
    Stream.of(out, page, histogramLog)
        .filter(file -> file != null && Files.isRegularFile(file))
        .forEach(
            old -> Progress.say("There is no result. %s is from an earlier run.".formatted(old)));
  }

  private void report(
      Scenario scenario, LatencyTarget target, Timeline timeline, @Nullable Baseline baseline)
      throws IOException {
    Progress.end();
    MeasuredRuns result = new MeasuredRuns(facts, runs, timeline.percentiles());
    System.out.print(result.toText() + (baseline == null ? "" : "\n" + baseline.compare(result)));
    if (out != null) {
      result.write(out);
    }
    if (page != null) {
      Files.writeString(page, new RunPage(scenario, target, timeline, result, baseline).toHtml());
    }
  }

  private void checkOutputs(Scenario scenario) {
    if (histogramLog != null && !scenario.recordsTimes()) {
      throw new IllegalArgumentException(
          "--histogram-log needs a scenario that measures times, such as pairing, messages or"
              + " keepalive");
    }
    if (csv != null && scenario.load() != Scenario.Kind.ACCOUNTING) {
      throw new IllegalArgumentException("--csv needs a scenario with load=accounting");
    }
    requireOutputs(out, page, histogramLog, csv);
  }

  private void runOwn(Scenario scenario, Timeline timeline)
      throws IOException, InterruptedException {
    int cas = bridgeCas.count();
    List<String> options = RelayConfiguration.read(config).flags();
    if (scenario.load() != Scenario.Kind.ACCOUNTING) {
      // A message costs the generator about as much as the relay, so it needs more cores to
      // saturate it.
      int cores = MeasuredProcess.coresOf(ProcessHandle.current()).size();
      int generatorCores =
          scenario.load() == Scenario.Kind.SATURATION ? Math.ceilDiv(2 * cores, 3) : 1;
      try (OwnRelay own = OwnRelay.start(options, generatorCores);
          LoadedRelay loaded = LoadedRelay.of(own, cas)) {
        describe(own, options);
        run(scenario, loaded, timeline);
        return;
      }
    }
    Path folder = Files.createTempDirectory("beacon-load-");
    String log = folder.resolve("connections.log").toString();
    try (OwnRelay own =
            OwnRelay.start(
                Stream.concat(options.stream(), Stream.of("--connection-log=" + log)).toList());
        LoadedRelay loaded = LoadedRelay.of(own, cas)) {
      describe(own, options);
      run(scenario.with(Map.of("log", log, "admin", own.admin())), loaded, timeline);
    } finally {
      Folders.delete(folder);
    }
  }

  private void runOwnChain(Scenario scenario, Timeline timeline)
      throws IOException, InterruptedException {
    List<String> ofRelay = RelayConfiguration.read(config).flags();
    List<String> ofBridge = chain.bridgeFlags();
    Progress.begin(scenario.name());
    int cores = MeasuredProcess.coresOf(ProcessHandle.current()).size();
    try (OwnRelay own = OwnRelay.start(ofRelay, Math.max(1, cores / 2));
        LoadedChain loaded = LoadedChain.start(own, ofBridge)) {
      describe(own, ofRelay);
      facts.put("bridge", "on the cores of the relay, with " + describe(ofBridge));
      facts.put(
          "brokers",
          LoadedChain.isShared(scenario)
              ? "in the process of the generator. Their CPU time is that of their event loops:"
                  + " without compiler and garbage collector"
              : "a process each, on the cores of the generator. Their figures are sums");
      settings = loaded.settings(scenario);
      runs.addAll(loaded.run(scenario, timeline));
    }
  }

  private void runAtBrokers(Scenario scenario, Timeline timeline)
      throws IOException, InterruptedException {
    ChainRunner runner = chain.atBrokers(scenario, timeline);
    try (SocketChannel caller = Brokers.call(runner.brokers().getFirst())) {
      facts.put(Congestion.FACT, Congestion.of(caller) + ", at the generator");
    }
    settings = runner.settings();
    runs.addAll(runner.run(timeline));
  }

  private void runAt(String text, Scenario scenario, Timeline timeline)
      throws IOException, InterruptedException {
    InetSocketAddress address = address("--relay", text);
    RelayTrust trust = trust();
    MeasuredProcess process = MeasuredProcess.listeningOn(address).orElse(null);
    try (LoadedRelay loaded = LoadedRelay.at(address, trust, process, bridgeCas.count())) {
      if (process == null) {
        timeline.say("The relay's process cannot be seen: CPU and memory are not measured.");
      }
      facts.put(
          Congestion.FACT,
          Congestion.of(loaded.pairs()) + (process == null ? ", at the generator" : ""));
      describePath(loaded.pairs().roundTrip(), scenario, timeline);
      run(scenario, loaded, timeline);
    }
  }

  private void run(Scenario scenario, LoadedRelay relay, Timeline timeline)
      throws IOException, InterruptedException {
    settings = relay.settings(scenario);
    if (scenario.hasDirectRun()) {
      Progress.begin(scenario.name() + ", without a relay");
      try (PairSource direct = ForwardedPairs.direct()) {
        Map<Figure, Double> figures = new LoadRunner(scenario, direct, null).run();
        runs.add(new MeasuredRun(scenario.name(), settings, MeasuredRun.DIRECT, figures));
      }
    }
    Progress.begin(
        "%s, outer TLS %s, proofs %s"
            .formatted(scenario.name(), settings.get("tls"), settings.get("proof")));
    runs.add(relay.run(scenario, timeline, csv));
  }

  private void describe(OwnRelay own, List<String> options) {
    facts.put("relay", "%s, with %s".formatted(own.run().transport(), describe(options)));
  }

  private static String describe(List<String> options) {
    return options.isEmpty() ? "default options" : String.join(" ", options);
  }

  private void describePath(Duration roundTrip, Scenario scenario, Timeline timeline) {
    facts.put("path", "%d ms from an announce to its answer".formatted(roundTrip.toMillis()));
    if (roundTrip.compareTo(DISTANT) >= 0 && !scenario.concurrencyKey().isEmpty()) {
      timeline.say(
          "The round trip of %d ms can limit this rate. For more, raise --set %s=."
              .formatted(roundTrip.toMillis(), scenario.concurrencyKey()));
    }
  }

  static InetSocketAddress address(String option, String text) throws IOException {
    try {
      HostPort parsed = HostPorts.parse(TypedText.clean(text));
      return new InetSocketAddress(InetAddress.getByName(parsed.host()), parsed.port());
    } catch (BadValueException e) {
      throw new IllegalArgumentException("%s %s: %s".formatted(option, text, e.advice()), e);
    }
  }

  private RelayTrust trust() {
    try {
      return pin == null ? new RelayTrust.Plain() : new RelayTrust.Pins(Set.of(Pins.parse(pin)));
    } catch (BadValueException e) {
      throw new IllegalArgumentException("--relay-pin: " + e.advice(), e);
    }
  }
}
