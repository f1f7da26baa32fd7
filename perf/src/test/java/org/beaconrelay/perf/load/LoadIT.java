package org.beaconrelay.perf.load;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.beaconrelay.app.prove.Program;
import org.beaconrelay.app.prove.RelayRun;
import org.beaconrelay.perf.MeasuredProcess;
import org.beaconrelay.perf.OwnRelay;
import org.beaconrelay.perf.ToolCommand;
import org.beaconrelay.perf.compare.Contender;
import org.beaconrelay.perf.results.Figure;
import org.beaconrelay.perf.results.MeasuredRun;
import org.beaconrelay.perf.results.MeasuredRuns;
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
    if (!scenario.contains("-") && !scenario.equals("accounting")) {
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
    assertThat(run("accounting", "pairs=1000", "callers=10", "log=" + log, "admin=" + admin))
        .containsEntry(Figure.COUNTED, 2020.0);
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
  @ValueSource(strings = {"pairing", "messages", "saturation", "bulk"})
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
}
