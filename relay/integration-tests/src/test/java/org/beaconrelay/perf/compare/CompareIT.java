package org.beaconrelay.perf.compare;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.beaconrelay.app.fixtures.ProjectFiles;
import org.beaconrelay.perf.ToolCommand;
import org.beaconrelay.perf.load.LoadRunner;
import org.beaconrelay.perf.load.Scenario;
import org.beaconrelay.perf.results.Figure;
import org.beaconrelay.perf.results.MeasuredRun;
import org.beaconrelay.perf.results.MeasuredRuns;
import org.beaconrelay.testing.Needs;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Every contender, with each kind of load.
@Tag("measurements")
@Tag("system")
final class CompareIT {
  private static final Path PEERS = ProjectFiles.root().resolve("perf/peers");
  private static final Map<String, String> BRIEFLY = Map.of("warmup", "0.5s", "duration", "1s");

  private static Map<Figure, Double> run(
      Contender contender, String scenario, Map<String, String> changes)
      throws IOException, InterruptedException {
    Path file = CompareCommand.scenario(scenario);
    return new LoadRunner(Scenario.read(file, changes), contender.pairs(), contender.process())
        .run();
  }

  @ParameterizedTest
  @ValueSource(strings = {"beacon-epoll", "haproxy", "haproxy-copy", "nginx", "go", "c"})
  @Needs({"haproxy", "nginx", "go", "cc"})
  void runsTheSameLoadThroughEachContender(String name) throws Exception {
    try (Contender relay = Contender.start(PEERS, name, List.of(), Duration.ZERO)) {
      for (String scenario : List.of("bulk-both", "messages", "churn", "connections")) {
        assertThat(run(relay, scenario, BRIEFLY)).as(scenario).containsKey(Figure.MEMORY);
      }
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"chain-beacon", "chain-haproxy", "chain-stunnel", "chain-ssh"})
  @Needs({"haproxy", "stunnel", "sshd"})
  void runsTheSameLoadThroughEachChain(String name) throws Exception {
    try (Contender chain = Contender.start(PEERS, name, List.of(), Duration.ZERO)) {
      for (String scenario : List.of("bulk", "requests", "connections")) {
        assertThat(run(chain, scenario, BRIEFLY)).as(scenario).containsKey(Figure.MEMORY);
      }
      assertThat(run(chain, "open-connections", Map.of("links", "10")))
          .containsKeys(Figure.BRIDGE_MEMORY, Figure.BROKER_MEMORY);
    }
  }

  @Test
  void measuresTransfersBesideIdleConnections() throws Exception {
    Scenario scenario =
        Scenario.read(
            CompareCommand.scenario("transfers"), Map.of("idle", "100", "interval", "0s"));
    try (Contender chain = Contender.start(PEERS, "chain-beacon", List.of(), Duration.ZERO)) {
      assertThat(new LoadRunner(scenario, chain.pairs(), chain.process()).run()).hasSize(6);
    }
  }

  @Test
  void countsRoundTripsUntilTheFirstByte(@TempDir Path folder) throws IOException {
    Path file = folder.resolve("result.json");
    int exitCode =
        ToolCommand.run(
            new CompareCommand(),
            "--scenario=first-byte",
            "--contender=chain-beacon",
            "--rounds=1",
            "--set=interval=0s",
            "--set=warmup=0s",
            "--set=duration=2s",
            "--out=" + file);
    assertThat(exitCode).isZero();
    assertThat(MeasuredRuns.read(file).facts().get("tcp")).startsWith("congestion control ");
    assertThat(MeasuredRuns.read(file).runs())
        .singleElement()
        .extracting(MeasuredRun::figures)
        .satisfies(figures -> assertThat(figures.get(Figure.FIRST_BYTE)).isBetween(1.0, 20.0));
  }

  @Test
  void aPreheatedRelayServesAllRounds(@TempDir Path folder) throws IOException {
    Path file = folder.resolve("result.json");
    int exitCode =
        ToolCommand.run(
            new CompareCommand(),
            "--scenario=messages",
            "--contender=beacon",
            "--rounds=2",
            "--preheat=1",
            "--set=rate=100",
            "--set=warmup=0s",
            "--set=duration=1s",
            "--out=" + file);
    assertThat(exitCode).isZero();
    assertThat(MeasuredRuns.read(file).runs()).hasSize(2);
    assertThat(ProcessHandle.current().children()).isEmpty();
  }

  @Test
  @Needs("haproxy")
  void comparesSeveralThreads(@TempDir Path folder) throws IOException {
    Path file = folder.resolve("result.json");
    int exitCode =
        ToolCommand.run(
            new CompareCommand(),
            "--scenario=saturation",
            "--contender=beacon=" + ProjectFiles.root().resolve("beacon") + ",haproxy,haproxy-copy",
            "--threads=2",
            "--bridge-cas=1",
            "--rounds=1",
            "--set=pairs=16",
            "--set=warmup=0s",
            "--set=duration=1s",
            "--out=" + file);
    assertThat(exitCode).isZero();
    assertThat(MeasuredRuns.read(file).runs().getFirst().figures())
        .containsEntry(Figure.EVENT_LOOPS, 2.0);
  }

  @Test
  void refusesThreadsForAContenderThatHasOnlyOne() {
    assertThat(ToolCommand.run(new CompareCommand(), "--contender=beacon,c", "--threads=2"))
        .isEqualTo(64);
  }

  @Test
  void reportsWhyAContenderDoesNotStart(@TempDir Path folder) throws IOException {
    Path script = Files.writeString(folder.resolve("broken"), "#!/bin/sh\necho no such relay\n");
    assertThat(script.toFile().setExecutable(true)).isTrue();
    assertThatThrownBy(() -> Contender.start(folder, "broken", List.of(), Duration.ZERO))
        .hasMessageStartingWith("broken did not start")
        .hasMessageContaining("no such relay");
  }
}
