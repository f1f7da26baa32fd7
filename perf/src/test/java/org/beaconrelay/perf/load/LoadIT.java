package org.beaconrelay.perf.load;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.HdrHistogram.HistogramLogProcessor;
import org.beaconrelay.app.prove.Program;
import org.beaconrelay.app.prove.RelayRun;
import org.beaconrelay.perf.MeasuredProcess;
import org.beaconrelay.perf.OwnRelay;
import org.beaconrelay.perf.ToolCommand;
import org.beaconrelay.perf.compare.Contender;
import org.beaconrelay.perf.results.Figure;
import org.beaconrelay.perf.results.MeasuredRun;
import org.beaconrelay.perf.results.MeasuredRuns;
import org.beaconrelay.testing.DelayedPath;
import org.beaconrelay.testing.Needs;
import org.beaconrelay.testing.Patience;
import org.beaconrelay.testing.RotatedLog;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Loads against the packaged relay.
@Tag("slow")
final class LoadIT {
  private Contender relay;

  @BeforeEach
  void startRelay() throws IOException, InterruptedException {
    relay = Contender.start(Path.of("peers"), "beacon", List.of(), Duration.ZERO);
  }

  @AfterEach
  void stopRelay() throws IOException {
    relay.close();
  }

  /// Starts the relay again with other options.
  private void restartRelay(Path folder, String options) throws IOException, InterruptedException {
    restartRelay(folder, "off", options);
  }

  private void restartRelay(Path folder, String admin, String options)
      throws IOException, InterruptedException {
    relay.close();
    Path script = folder.resolve("beacon-with-options");
    Path peer = Path.of("peers", "beacon").toAbsolutePath();
    Files.writeString(
        script, "#!/bin/sh\nexec env ADMIN=%s '%s' %s\n".formatted(admin, peer, options));
    Files.setPosixFilePermissions(script, PosixFilePermissions.fromString("rwx------"));
    relay = Contender.start(folder, "beacon-with-options", List.of(), Duration.ZERO);
  }

  private Map<Figure, Double> run(String scenario, String... changes)
      throws IOException, InterruptedException {
    Map<String, String> all = new HashMap<>();
    for (String change : changes) {
      all.put(change.split("=", 2)[0], change.split("=", 2)[1]);
    }
    if (!scenario.contains("-") && !scenario.equals("keepalive")) {
      all.putIfAbsent("warmup", "0.5s");
      all.putIfAbsent("duration", "2s");
    }
    Path file = Path.of("scenarios", scenario + ".properties");
    return new LoadRunner(Scenario.read(file, all), relay.pairs(), relay.process()).run();
  }

  @Test
  void opensPairs() throws Exception {
    Map<Figure, Double> figures = run("pairing", "rate=100");
    assertThat(figures.get(Figure.PER_SECOND)).isPositive();
    assertThat(figures.get(Figure.P50)).isPositive();
    assertThat(figures.get(Figure.CPU_EACH)).isPositive();
    assertThat(figures.get(Figure.COMPILER_CORES)).isNotNegative();
  }

  @Test
  void deliversTheLargestRequestAndReply() throws Exception {
    assertThat(run("churn", "rate=20", "request=65536", "reply=65536")).containsKey(Figure.P99);
  }

  @Test
  void mixesLoads() throws Exception {
    assertThat(run("mixed", "messages=500", "pairings=20", "mbit=50"))
        .containsKeys(Figure.BUSY_CORES, Figure.P99_TYPICAL);
    assertThat(run("mixed", "messages=0", "pairings=0", "mbit=50"))
        .containsKey(Figure.BUSY_CORES)
        .doesNotContainKey(Figure.P99);
  }

  @Test
  void deliversMessages() throws Exception {
    assertThat(run("messages", "rate=1000", "pairs=7", "size=1000")).containsKey(Figure.P99);
  }

  @ParameterizedTest
  @ValueSource(ints = {64, 65536})
  void reportsTheLoopsOfARelayUnderFullLoad(int size) throws Exception {
    Map<Figure, Double> figures = run("saturation", "pairs=16", "size=" + size, "duration=1s");
    assertThat(figures).containsEntry(Figure.EVENT_LOOPS, 1.0).containsKey(Figure.SATURATED_LOOPS);
    assertThat(figures.get(Figure.BUSIEST_LOOP)).isPositive();
    assertThat(figures.get(Figure.PER_SECOND)).isPositive();
  }

  @ParameterizedTest
  @CsvSource({"--bridge-cas=1, 1", "--set=size=64, 8"})
  void usesSoManyBridgeCas(String option, int count, @TempDir Path folder) throws Exception {
    Path log = folder.resolve("log");
    restartRelay(folder, "--connection-log '%s'".formatted(log));
    assertThat(
            load("saturation", option, "--set=pairs=16", "--set=warmup=0s", "--set=duration=0.1s"))
        .isZero();
    relay.started().destroy();
    relay.started().waitFor();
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

  @ParameterizedTest
  @ValueSource(strings = {"one", "both", "confirmed"})
  void deliversAllBytes(String directions) throws Exception {
    Map<Figure, Double> figures = run("bulk", "pairs=4", "directions=" + directions);
    assertThat(figures.get(Figure.GIB_PER_SECOND)).isPositive();
    assertThat(figures.get(Figure.CPU_PER_GIB)).isPositive();
  }

  @ParameterizedTest
  @ValueSource(strings = {"waiting-links", "idle-pairs"})
  void measuresTheMemoryOfIdleLinks(String scenario) throws Exception {
    assertThat(run(scenario, "links=500")).containsKey(Figure.KERNEL_MEMORY_EACH);
  }

  @Test
  void findsEveryByteInWhatTheRelaySays(@TempDir Path folder) throws Exception {
    Path log = folder.resolve("log");
    String admin = "127.0.0.1:29443"; // Linux never selects this port by itself
    restartRelay(folder, admin, "--connection-log '%s'".formatted(log));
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

  /// What the library's own tool reads from a log, in ms: p50, p90, p99, p99.9, p99.99 and max.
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
        .contains(String.format(Locale.ROOT, "median is %,.3f ms", printedMs[0]), "&lt;b>")
        .doesNotContain("NaN", "http", "src=", "<b>");
    assertThat(Files.readString(folder.resolve("result.json")))
        .contains("\"P50\" : \"us\"", "\"PER_SECOND\" : \"1/s\"");
  }

  @Test
  void seesEachKeepaliveProbe(@TempDir Path folder) throws Exception {
    restartRelay(folder, "--keepalive 1s,1s,1");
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

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "--keepalive 60s,1s,1 | fewer than two probes",
        "--keepalive 1s,1s,9 | has not closed the links of 2 vanished peers"
      })
  @Needs(root = true)
  void aKeepaliveThatDoesNotShowInTimeFails(String options, String message, @TempDir Path folder)
      throws Exception {
    restartRelay(folder, options);
    assertThatThrownBy(() -> run("keepalive", "links=2", "vanishing=2", "duration=4s"))
        .hasMessageContaining(message);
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

  @Test
  void countsLinksThatTheRelayRejects(@TempDir Path folder) throws Exception {
    restartRelay(folder, "--announce-rate-per-address 50/s");
    Map<Figure, Double> figures = run("pairing", "rate=100");
    assertThat(figures.get(Figure.REJECTED)).isPositive();
    assertThat(figures.get(Figure.PER_SECOND)).isPositive();
  }

  @ParameterizedTest
  @CsvSource({"pairing, 50000", "messages, 1000000"})
  void aLoadThatIsTooHighEndsWithTheRateThatWasReached(String scenario, int rate) throws Exception {
    Map<Figure, Double> figures = run(scenario, "rate=" + rate, "duration=4s");
    assertThat(figures.get(Figure.MISSED)).isPositive();
    assertThat(figures.get(Figure.PER_SECOND)).isStrictlyBetween(0.0, (double) rate);
  }

  @ParameterizedTest
  @CsvSource({"self-signed, on", "self-signed, off", "off, on"})
  void provesItsRoleIfTheRelayDemandsThat(String tls, String proof) throws Exception {
    List<String> options = List.of("--admin=off", "--tls=" + tls, "--require-proof=" + proof);
    try (RelayRun other = RelayRun.start(new Program(List.of("../beacon")), List.of(), options);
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
  void findsTheProcessThatListens() throws IOException {
    assertThat(
            MeasuredProcess.listeningOn(
                new InetSocketAddress(InetAddress.getLoopbackAddress(), relay.port())))
        .contains(relay.process());
    assertThat(
            MeasuredProcess.listeningOn(
                new InetSocketAddress(InetAddress.ofLiteral("192.0.2.1"), relay.port())))
        .isEmpty();
  }

  /// A generator that waits for the relay would record only one slow pairing.
  @Test
  void countsEveryPairThatWasDueDuringAStall() throws Exception {
    long pid = relay.process().main().pid();
    CompletableFuture<Void> stall =
        CompletableFuture.runAsync(
                () -> signal("STOP", pid), CompletableFuture.delayedExecutor(1, TimeUnit.SECONDS))
            .thenRunAsync(
                () -> signal("CONT", pid), CompletableFuture.delayedExecutor(1, TimeUnit.SECONDS));
    Map<Figure, Double> figures = run("pairing", "rate=100", "duration=3s");
    stall.join();
    // A third of the pairs were due in that second.
    assertThat(figures.get(Figure.P90)).isGreaterThan(300_000);
  }

  private static void signal(String name, long pid) {
    try {
      new ProcessBuilder("kill", "-" + name, String.valueOf(pid)).start().waitFor();
    } catch (IOException | InterruptedException e) {
      throw new AssertionError(e);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"pairing", "messages", "saturation", "bulk", "keepalive"})
  void failsWhenTheRelayEnds(String scenario) {
    CompletableFuture.delayedExecutor(1, TimeUnit.SECONDS)
        .execute(relay.process().main()::destroyForcibly);
    assertThatThrownBy(() -> run(scenario, "duration=30s")).isInstanceOf(IOException.class);
  }

  @Test
  void writesReadableResults(@TempDir Path folder) throws IOException {
    Path file = folder.resolve("result.json");
    int exitCode =
        ToolCommand.run(
            new LoadCommand(),
            "scenarios/messages.properties",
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
  void aRunThatEndsEarlyLeavesAPartialResult(boolean isSignalled, @TempDir Path folder)
      throws Exception {
    Path result = Files.writeString(folder.resolve("run.json"), "earlier");
    Path page = Files.writeString(folder.resolve("run.html"), "earlier");
    Path log = folder.resolve("run.hlog");
    Process load =
        new ProcessBuilder(
                "../beacon",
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
            new Program(List.of("../beacon")),
            List.of(),
            List.of("--admin=off", "--allow-hash-file=" + hashes))) {
      assertThatThrownBy(() -> LoadedRelay.of(new OwnRelay(other)))
          .hasMessageContaining("--allow-hash-file");
    }
  }
}
