package org.beaconrelay.perf.load;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.HdrHistogram.HistogramLogProcessor;
import org.beaconrelay.app.commands.prove.Program;
import org.beaconrelay.app.commands.prove.RelayRun;
import org.beaconrelay.app.fixtures.ProjectFiles;
import org.beaconrelay.perf.OwnRelay;
import org.beaconrelay.perf.ToolCommand;
import org.beaconrelay.perf.results.Figure;
import org.beaconrelay.perf.results.MeasuredRun;
import org.beaconrelay.perf.results.MeasuredRuns;
import org.beaconrelay.testing.DelayedPath;
import org.beaconrelay.testing.Patience;
import org.beaconrelay.testing.RotatedLog;
import org.beaconrelay.testing.StablePorts;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// `beacon load` against the packaged relay: its options, and the files that it writes.
@Tag("slow")
final class LoadCommandIT {
  private static final String LAUNCHER = ProjectFiles.root().resolve("beacon").toString();

  private PackagedRelay relay;

  @BeforeEach
  void startRelay() throws IOException, InterruptedException {
    relay = new PackagedRelay();
  }

  @AfterEach
  void stopRelay() throws IOException {
    relay.close();
  }

  @ParameterizedTest
  @CsvSource({"--bridge-cas=1, 1", "--set=size=64, 8"})
  @Tag("system")
  void usesSoManyBridgeCas(String option, int count, @TempDir Path folder) throws Exception {
    Path log = folder.resolve("log");
    relay.restart(folder, "--connection-log '%s'".formatted(log));
    assertThat(
            load("saturation", option, "--set=pairs=16", "--set=warmup=0s", "--set=duration=0.1s"))
        .isZero();
    relay.contender().started().destroy();
    relay.contender().started().waitFor();
    Pattern hash = Pattern.compile("\"info_hash\":\"\\w+");
    String lines = String.join("\n", RotatedLog.lines(log));
    assertThat(hash.matcher(lines).results().map(MatchResult::group).distinct())
        .hasSize(count + 1); // one is from the wait for the relay's start
  }

  @Test
  void refusesToRunWithoutABridgeCa() {
    assertThat(load("saturation", "--bridge-cas=0")).isEqualTo(64);
  }

  private int load(String... arguments) {
    return ToolCommand.run(
        new LoadCommand(),
        Stream.concat(Stream.of(arguments), Stream.of("--relay=127.0.0.1:" + relay.port()))
            .toArray(String[]::new));
  }

  @Test
  void findsEveryByteInWhatTheRelaySays(@TempDir Path folder) throws Exception {
    Path log = folder.resolve("log");
    String admin = "127.0.0.1:" + StablePorts.next();
    relay.restart(folder, admin, "--connection-log '%s'".formatted(log));
    Path csv = folder.resolve("links.csv");

    MeasuredRun run =
        measure(
            folder,
            "accounting",
            "--set=pairs=1000",
            "--set=callers=10",
            "--set=log=" + log,
            "--set=admin=" + admin,
            "--csv=" + csv);

    List<String[]> rows =
        Files.readAllLines(csv).stream().skip(1).map(row -> row.split(",", -1)).toList();
    assertThat(rows).hasSize(2020).allMatch(row -> row[2].equals(row[3]) && row[4].equals(row[5]));
    assertThat(run.figure(Figure.COUNTED)).isEqualTo(2020);
    assertThat(run.figure(Figure.SENT))
        .isPositive()
        .isEqualTo(run.figure(Figure.IN_LOG))
        .isEqualTo(run.figure(Figure.IN_METRICS))
        .isEqualTo(rows.stream().mapToDouble(row -> Double.parseDouble(row[2])).sum());
  }

  private MeasuredRun measure(Path folder, String... arguments) throws IOException {
    Path result = folder.resolve("result.json");
    assertThat(
            load(
                Stream.concat(Stream.of(arguments), Stream.of("--out=" + result))
                    .toArray(String[]::new)))
        .isZero();
    return MeasuredRuns.read(result).runs().getLast();
  }

  /// The latencies that the library's own tool reads from a log, in ms: p50, p90, p99, p99.9,
  /// p99.99 and max.
  private static double[] percentilesOf(Path log) throws IOException, InterruptedException {
    Path out = log.resolveSibling("processed");
    Thread processor =
        new HistogramLogProcessor(
            new String[] {"-csv", "-i", log.toString(), "-o", out.toString()});
    processor.start();
    processor.join();
    return Stream.of(Files.readAllLines(out).getLast().split(",", -1))
        .skip(6)
        .mapToDouble(Double::parseDouble)
        .toArray();
  }

  @Test
  void logAndPageHaveThePrintedPercentiles(@TempDir Path folder) throws Exception {
    Path log = folder.resolve("latency.hlog");
    Path page = folder.resolve("<b>.html");

    MeasuredRun run =
        measure(
            folder,
            "pairing",
            "--set=rate=20",
            "--set=warmup=1s",
            "--set=duration=2.5s",
            "--histogram-log=" + log,
            "--html=" + page);

    double[] printedMs =
        Stream.of(Figure.P50, Figure.P90, Figure.P99, Figure.P99_9, Figure.MAX, Figure.MAX)
            .mapToDouble(figure -> run.figure(figure) / 1e3)
            .toArray();
    assertThat(percentilesOf(log)).containsExactly(printedMs, within(0.001));
    assertThat(Files.readString(page))
        .containsSubsequence(
            "<svg", ">percentile<", "<svg", "per second", "<svg", ">p99<", "<table>")
        .contains("median is " + Figure.P50.format(run.figure(Figure.P50)), "&lt;b>")
        .doesNotContain("NaN", "http", "src=", "<b>");
    assertThat(Files.readString(folder.resolve("result.json")))
        .contains("\"P50\" : \"us\"", "\"PER_SECOND\" : \"1/s\"");
  }

  @Test
  void seesEachKeepaliveProbe(@TempDir Path folder) throws Exception {
    relay.restart(folder, "--keepalive 1s,1s,1");
    Path log = folder.resolve("probes.hlog");

    MeasuredRun run =
        measure(
            folder,
            "keepalive",
            "--set=links=20",
            "--set=vanishing=0",
            "--set=duration=4s",
            "--histogram-log=" + log);

    assertThat(percentilesOf(log)[0])
        .isPositive()
        .isCloseTo(run.figure(Figure.PROBE_INTERVAL_P50), within(0.001));
  }

  @Test
  void refusesAnOutputThatItCannotFill(@TempDir Path folder) throws IOException {
    Path file = Files.writeString(folder.resolve("file"), "earlier");
    assertThat(load("bulk", "--histogram-log=" + file)).isEqualTo(64);
    assertThat(load("pairing", "--csv=" + file)).isEqualTo(64);
    assertThat(load("pairing", "--html=" + file, "--out=" + file)).isEqualTo(64);
    assertThat(load("pairing", "--histogram-log=" + file, "--set=rate=0")).isEqualTo(64);
    assertThat(file).hasContent("earlier");
  }

  @ParameterizedTest
  @CsvSource({"self-signed, on", "self-signed, off", "off, on"})
  @Tag("system")
  void provesItsRoleIfTheRelayDemandsThat(String tls, String proof) throws Exception {
    List<String> options = List.of("--admin=off", "--tls=" + tls, "--require-proof=" + proof);
    try (RelayRun other = RelayRun.start(new Program(List.of(LAUNCHER)), List.of(), options);
        LoadedRelay loaded = LoadedRelay.of(new OwnRelay(other))) {
      MeasuredRun run =
          loaded.run(
              Scenario.read(
                  Path.of("churn"), Map.of("rate", "20", "warmup", "0s", "duration", "2s")));
      assertThat(run.settings()).containsEntry("proof", proof);
      assertThat(run.figure(Figure.PER_SECOND)).isPositive();
    }
  }

  @Test
  void writesReadableResults(@TempDir Path folder) throws IOException {
    Path file = folder.resolve("result.json");
    int exitCode =
        ToolCommand.run(
            new LoadCommand(),
            ProjectFiles.root().resolve("perf/scenarios/messages.properties").toString(),
            "--relay=127.0.0.1:" + relay.port(),
            "--set=duration=1s",
            "--set=warmup=0s",
            "--set=rate=500",
            "--out=" + file);
    assertThat(exitCode).isZero();
    assertThat(MeasuredRuns.read(file).runs())
        .extracting(run -> run.target() + " " + run.settings().get("tls"))
        .containsExactly("direct off", "relay off");
  }

  /// The delay of the generator has a sample only for a pair whose links were open in time.
  @Test
  void opensLinksInTimeAtADistantRelay(@TempDir Path folder) throws Exception {
    Path result = folder.resolve("result.json");
    try (DelayedPath path =
        new DelayedPath(
            new InetSocketAddress(InetAddress.getLoopbackAddress(), relay.port()),
            Duration.ofMillis(150))) {
      ToolCommand.run(
          new LoadCommand(),
          "pairing",
          "--relay=127.0.0.1:" + path.port(),
          "--set=rate=5",
          "--set=warmup=0s",
          "--set=duration=2s",
          "--out=" + result);
    }

    assertThat(MeasuredRuns.read(result).runs().getLast().figure(Figure.GENERATOR_DELAY))
        .isPositive();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  @Tag("system")
  void aRunThatEndsEarlyLeavesAPartialResult(boolean isSignalled, @TempDir Path folder)
      throws Exception {
    Path result = Files.writeString(folder.resolve("run.json"), "earlier");
    Path page = Files.writeString(folder.resolve("run.html"), "earlier");
    Path log = folder.resolve("run.hlog");
    Process load =
        new ProcessBuilder(
                LAUNCHER,
                "load",
                "pairing",
                "--relay=127.0.0.1:" + relay.port(),
                "--set=rate=20",
                "--set=warmup=2s",
                "--set=duration=5m",
                "--out=" + result,
                "--html=" + page,
                "--histogram-log=" + log)
            .redirectErrorStream(true)
            .start();
    try {
      Patience.until(
          Duration.ofMinutes(2), "some seconds are measured", () -> log.toFile().length() > 700);
      (isSignalled ? load.toHandle() : relay.process().main()).destroy();

      assertThat(load.inputReader().readAllAsString()).contains("PARTIAL", "latency p99");
      assertThat(load.waitFor()).isNotZero();
    } finally {
      load.destroyForcibly();
    }
    assertThat(MeasuredRuns.read(result).runs().getLast().carriedAll()).isFalse();
    assertThat(page).content().contains("This result is partial", "<svg");
  }

  @Test
  void namesTheListOfAllowedCas(@TempDir Path folder) throws Exception {
    Path hashes = Files.writeString(folder.resolve("hashes"), "12".repeat(32));
    try (RelayRun other =
        RelayRun.start(
            new Program(List.of(LAUNCHER)),
            List.of(),
            List.of("--admin=off", "--allow-hash-file=" + hashes))) {
      assertThatThrownBy(() -> LoadedRelay.of(new OwnRelay(other)))
          .hasMessageContaining("--allow-hash-file");
    }
  }
}
