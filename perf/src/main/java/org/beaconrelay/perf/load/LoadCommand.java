package org.beaconrelay.perf.load;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import org.beaconrelay.endpoint.tls.RelayTrust;
import org.beaconrelay.perf.Figure;
import org.beaconrelay.perf.MeasuredProcess;
import org.beaconrelay.perf.MeasuredRun;
import org.beaconrelay.perf.MeasuredRuns;
import org.beaconrelay.perf.ToolCommand;
import org.beaconrelay.perf.pairs.ForwardedPairs;
import org.beaconrelay.perf.pairs.PairSource;
import org.beaconrelay.perf.pairs.RelayedPairs;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `beacon load`: runs a scenario against a relay and prints what it has measured.
@Command(
    name = "beacon load",
    description = "Loads a relay and measures latency, throughput, CPU and memory.",
    exitCodeListHeading = "Exit codes:%n",
    exitCodeList = {
      "0:everything that was sent has arrived",
      "1:the run failed, or the relay has rejected links",
      "64:the command line or the scenario is wrong"
    })
public final class LoadCommand extends ToolCommand {
  @Parameters(paramLabel = "SCENARIO", description = "A file such as those in perf/scenarios.")
  private Path file;

  @Option(
      names = "--relay",
      required = true,
      paramLabel = "HOST:PORT",
      description = "The relay. It needs --require-proof off.")
  private String relay;

  @Option(
      names = "--relay-pin",
      paramLabel = "SHA256",
      description =
          "The hash of its certificate, from its ready line. Needed unless the"
              + " relay runs with --tls off.")
  private @Nullable String pin;

  @Option(
      names = "--set",
      paramLabel = "KEY=VALUE",
      description = "Replaces a value of the scenario. Repeatable.")
  private Map<String, String> changes = Map.of();

  @Option(
      names = "--out",
      paramLabel = "FILE",
      description = "Writes the results to this file as JSON, for beacon plan.")
  private @Nullable Path out;

  static void main(String[] arguments) {
    System.exit(ToolCommand.run(new LoadCommand(), arguments));
  }

  @Override
  public Integer call() throws IOException, InterruptedException {
    Scenario scenario = Scenario.read(file, changes);
    InetSocketAddress address = address(relay);
    Map<String, String> settings = new TreeMap<>(scenario.settings());
    settings.put("tls", pin == null ? "off" : "on");
    Map<String, String> facts =
        MeasuredRuns.facts("beacon load %s --relay %s".formatted(file, relay));
    MeasuredProcess process = MeasuredProcess.listeningOn(address.getPort()).orElse(null);
    if (process != null) {
      settings.put("relay-cores", String.valueOf(process.cores()));
    } else {
      System.err.println("The relay's process cannot be seen: CPU and memory are not measured.");
    }
    List<MeasuredRun> runs = new ArrayList<>();
    try (PairSource pairs = new RelayedPairs(address, address, pin == null ? null : trust(pin))) {
      requireRelay(relay, pairs);
      if (scenario.hasBaseline()) {
        try (PairSource direct = ForwardedPairs.direct()) {
          runs.add(run(scenario, settings, MeasuredRun.DIRECT, direct, null));
        }
      }
      runs.add(run(scenario, settings, "relay", pairs, process));
    }
    MeasuredRuns result = new MeasuredRuns(facts, runs);
    System.out.print(result.toText());
    if (out != null) {
      result.write(out);
    }
    return runs.stream().anyMatch(run -> run.figures().containsKey(Figure.REJECTED)) ? 1 : 0;
  }

  private static void requireRelay(String address, PairSource pairs) throws IOException {
    try {
      pairs.open().close();
    } catch (IOException e) {
      throw new IOException(
          "cannot open a pair through %s: %s. Start the relay with --config perf/relay.properties, and give the sha256 of its ready line as --relay-pin"
              .formatted(address, e.getMessage()),
          e);
    }
  }

  private static MeasuredRun run(
      Scenario scenario,
      Map<String, String> settings,
      String target,
      PairSource pairs,
      @Nullable MeasuredProcess process)
      throws IOException, InterruptedException {
    System.err.printf("%s, %s: %s%n", scenario.name(), target, settings);
    return new MeasuredRun(
        scenario.name(), settings, target, new LoadRunner(scenario, pairs, process).run());
  }

  private static InetSocketAddress address(String text) {
    int colon = text.lastIndexOf(':');
    if (colon < 1 || !text.substring(colon + 1).matches("\\d{1,5}")) {
      throw new IllegalArgumentException("--relay %s: write HOST:PORT".formatted(text));
    }
    return new InetSocketAddress(
        text.substring(0, colon), Integer.parseInt(text.substring(colon + 1)));
  }

  private static SSLContext trust(String pin) throws IOException {
    try {
      SSLContext context = SSLContext.getInstance("TLSv1.3");
      Set<String> pins = Set.of(pin.toLowerCase(Locale.ROOT));
      context.init(null, new TrustManager[] {new RelayTrust.Pins(pins).manager()}, null);
      return context;
    } catch (GeneralSecurityException e) {
      throw new IOException("this Java has no TLS 1.3", e);
    }
  }
}
