package org.beaconrelay.perf.load;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.beaconrelay.app.fixtures.ProjectFiles;
import org.beaconrelay.perf.MeasuredProcess;
import org.beaconrelay.perf.pairs.PairSource;
import org.beaconrelay.perf.results.Figure;
import org.beaconrelay.testing.Needs;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// The figures of each scenario against the packaged relay.
@Tag("slow")
final class LoadRunnerIT {
  private PackagedRelay relay;

  @BeforeEach
  void startRelay() throws IOException, InterruptedException {
    relay = new PackagedRelay();
  }

  @AfterEach
  void stopRelay() throws IOException {
    relay.close();
  }

  private Map<Figure, Double> run(String scenario, String... changes)
      throws IOException, InterruptedException {
    return run(relay.contender().pairs(), scenario, changes);
  }

  private Map<Figure, Double> run(PairSource pairs, String scenario, String... changes)
      throws IOException, InterruptedException {
    Map<String, String> all = new HashMap<>();
    for (String change : changes) {
      all.put(change.split("=", 2)[0], change.split("=", 2)[1]);
    }
    if (!scenario.contains("-") && !scenario.equals("keepalive")) {
      all.putIfAbsent("warmup", "0.5s");
      all.putIfAbsent("duration", "2s");
    }
    Path file = ProjectFiles.root().resolve("perf/scenarios/" + scenario + ".properties");
    return new LoadRunner(Scenario.read(file, all), pairs, relay.process()).run();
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
  @Tag("system")
  void reportsTheLoopsOfARelayUnderFullLoad(int size) throws Exception {
    Map<Figure, Double> figures = run("saturation", "pairs=16", "size=" + size, "duration=1s");
    assertThat(figures).containsEntry(Figure.EVENT_LOOPS, 1.0).containsKey(Figure.SATURATED_LOOPS);
    assertThat(figures.get(Figure.BUSIEST_LOOP)).isPositive();
    assertThat(figures.get(Figure.PER_SECOND)).isPositive();
  }

  @ParameterizedTest
  @ValueSource(strings = {"one", "both", "confirmed"})
  void deliversAllBytes(String directions) throws Exception {
    Map<Figure, Double> figures = run("bulk", "pairs=4", "directions=" + directions);
    assertThat(figures.get(Figure.GIB_PER_SECOND)).isPositive();
    assertThat(figures.get(Figure.CPU_PER_GIB)).isPositive();
    assertThat(figures.get(Figure.HOST_CPU_PER_GIB)).isGreaterThan(figures.get(Figure.CPU_PER_GIB));
  }

  @ParameterizedTest
  @ValueSource(strings = {"waiting-links", "idle-pairs"})
  @Tag("system")
  void measuresTheMemoryOfIdleLinks(String scenario) throws Exception {
    Timeline timeline = new Timeline(null);
    Map<Figure, Double> figures =
        new LoadRunner(
                Scenario.read(Path.of(scenario), Map.of("links", "500")),
                relay.contender().pairs(),
                relay.process())
            .run(timeline, null);
    assertThat(figures).containsEntry(Figure.LINKS, 500.0);
    assertThat(figures.values()).allMatch(value -> value > 0);
    // Other programs can free more memory of the kernel than the links take.
    assertThat(figures.containsKey(Figure.KERNEL_MEMORY_EACH))
        .isNotEqualTo(timeline.verdict().toString().contains("kernel each"));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "--keepalive 60s,1s,1 | fewer than two probes",
        "--keepalive 1s,1s,9 | has not closed the links of 2 vanished peers"
      })
  @Needs(root = true)
  @Tag("system")
  void aKeepaliveThatDoesNotShowInTimeFails(String options, String message, @TempDir Path folder)
      throws Exception {
    relay.restart(folder, options);
    assertThatThrownBy(() -> run("keepalive", "links=2", "vanishing=2", "duration=4s"))
        .hasMessageContaining(message);
  }

  @Test
  void countsLinksThatTheRelayRejects(@TempDir Path folder) throws Exception {
    relay.restart(folder, "--announce-rate-per-address 50/s");
    Map<Figure, Double> figures = run("pairing", "rate=100");
    assertThat(figures.get(Figure.REJECTED)).isPositive();
    assertThat(figures.get(Figure.PER_SECOND)).isPositive();
  }

  @ParameterizedTest
  @CsvSource({"pairing, 50000", "messages, 1000000"})
  @Tag("system")
  void aLoadThatIsTooHighEndsWithTheRateThatWasReached(String scenario, int rate) throws Exception {
    PairSource pairs = relay.contender().pairs();
    // The load depends on the shortest round trip, and a cold relay answers late.
    for (int i = 0; i < 5; i++) {
      pairs.open().close();
    }
    Map<Figure, Double> figures = run(pairs, scenario, "rate=" + rate, "duration=4s");
    assertThat(figures.get(Figure.MISSED)).isPositive();
    assertThat(figures.get(Figure.PER_SECOND)).isStrictlyBetween(0.0, (double) rate);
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
    // Counted in pairs, because the load can begin late. The warm-up has fewer than 50.
    CompletableFuture<Boolean> measuring = new CompletableFuture<>();
    AtomicInteger begun = new AtomicInteger();
    PairSource pairs = relay.contender().pairs();
    PairSource counted =
        new PairSource() {
          @Override
          public Pending prepare() throws IOException {
            if (begun.incrementAndGet() == 100) {
              measuring.complete(true);
            }
            return pairs.prepare();
          }

          @Override
          public Duration roundTrip() {
            return pairs.roundTrip();
          }

          @Override
          public void close() {}
        };
    CompletableFuture<Void> stall =
        measuring
            .thenRunAsync(() -> signal("STOP", pid))
            .thenRunAsync(
                () -> signal("CONT", pid), CompletableFuture.delayedExecutor(1, TimeUnit.SECONDS));
    Map<Figure, Double> figures = run(counted, "pairing", "rate=100", "duration=3s");
    assertThat(measuring).isDone();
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
  @Tag("system")
  void failsWhenTheRelayEnds(String scenario) {
    CompletableFuture.delayedExecutor(1, TimeUnit.SECONDS)
        .execute(relay.process().main()::destroyForcibly);
    assertThatThrownBy(() -> run(scenario, "duration=30s")).isInstanceOf(IOException.class);
  }
}
