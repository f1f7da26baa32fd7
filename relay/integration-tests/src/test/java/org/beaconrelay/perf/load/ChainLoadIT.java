package org.beaconrelay.perf.load;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.beaconrelay.app.commands.prove.ReadyLine;
import org.beaconrelay.app.fixtures.ProjectFiles;
import org.beaconrelay.perf.results.Figure;
import org.beaconrelay.perf.results.MeasuredRun;
import org.beaconrelay.perf.results.MeasuredRuns;
import org.beaconrelay.testing.Patience;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// `beacon load chain` in a process of its own, because it takes cores and leaves brokers running.
@Tag("system")
final class ChainLoadIT {
  private static final String LAUNCHER = ProjectFiles.root().resolve("beacon").toString();

  private final List<Process> started = new ArrayList<>();

  @AfterEach
  void stop() {
    for (Process process : started) {
      process.descendants().forEach(ProcessHandle::destroyForcibly);
      process.destroyForcibly();
    }
  }

  private Process start(Path folder, String line) throws IOException {
    List<String> command = new ArrayList<>(List.of(LAUNCHER, "load"));
    command.addAll(List.of(line.split(" ", -1)));
    started.add(
        new ProcessBuilder(command).directory(folder.toFile()).redirectErrorStream(true).start());
    return started.getLast();
  }

  /// A pause of the host can keep any run below its rate. Its result is whole nevertheless.
  private List<MeasuredRun> measure(Path folder, String line) throws Exception {
    Process load = start(folder, line + " --out=run.json");
    String output = load.inputReader().readAllAsString();
    assertThat(output).doesNotContain("PARTIAL", "beacon load: ", "divided by");
    assertThat(output).contains(load.waitFor() == 0 ? "has passed" : "The load is too high");
    return MeasuredRuns.read(folder.resolve("run.json")).runs();
  }

  @Test
  void measuresEachRoleUnderRequestsAndDownloads(@TempDir Path folder) throws Exception {
    Files.writeString(folder.resolve("bridge.conf"), "max-connections=500\nservice=not-used:1\n");

    List<MeasuredRun> runs =
        measure(
            folder,
            "chain --set=requests=20 --set=mbit=8 --set=warmup=1s --set=duration=2s"
                + " --bridge-config=bridge.conf --html=run.html --histogram-log=run.hlog");

    assertThat(runs)
        .extracting(MeasuredRun::target)
        .containsExactly("relay", "bridge", "broker", "chain");
    for (MeasuredRun role : runs.subList(0, 3)) {
      assertThat(role.figure(Figure.BUSY_CORES)).isPositive();
      assertThat(role.figures())
          .containsKeys(Figure.COMPILER_CORES, Figure.PER_SECOND, Figure.GIB_PER_SECOND)
          .doesNotContainKeys(Figure.CPU_EACH, Figure.CPU_PER_GIB);
    }
    assertThat(runs.getLast().figure(Figure.P99)).isPositive();
    assertThat(folder.resolve("run.hlog")).content().contains("HISTF");
    assertThat(folder.resolve("run.html"))
        .content()
        .containsSubsequence(">percentile<", "per second", ">Mbit/s<", ">p99<", "busy cores")
        .contains("max-connections</code>=500")
        .doesNotContain("NaN", "not-used");
  }

  @Test
  void keepsThePartialResultOfManyBrokers(@TempDir Path folder) throws Exception {
    Process load =
        start(
            folder,
            "chain --set=brokers=9 --set=requests=20 --set=mbit=8 --set=connections=kept"
                + " --set=warmup=1s --set=duration=5m --out=run.json --histogram-log=run.hlog");
    Patience.until(
        Duration.ofMinutes(3),
        "some seconds are measured",
        () -> !load.isAlive() || folder.resolve("run.hlog").toFile().length() > 500);
    List<ProcessHandle> children = load.descendants().toList();

    load.toHandle().destroy();

    assertThat(load.inputReader().readAllAsString()).contains("PARTIAL", "their event loops");
    assertThat(load.waitFor()).isNotZero();
    assertThat(MeasuredRuns.read(folder.resolve("run.json")).runs().getLast().figures())
        .containsKeys(Figure.ENDED_EARLY, Figure.PER_SECOND, Figure.GIB_PER_SECOND);
    assertThat(children).hasSizeBetween(2, 8); // no process for a broker
    Patience.until(
        Duration.ofMinutes(1),
        "relay and bridge have ended",
        () -> children.stream().noneMatch(ProcessHandle::isAlive));
  }

  @Test
  void loadsTheServiceThatItServes(@TempDir Path folder) throws Exception {
    Process service = start(folder, "--serve=0");
    String ready =
        service.inputReader().lines().filter(ReadyLine::isReady).findFirst().orElseThrow();
    String line =
        "chain --set=requests=0 --set=mbit=max --set=warmup=0.5s --set=duration=1s --broker="
            + new ReadyLine(ready).value("listen");

    assertThat(ready).startsWith("ready listen=127.0.0.1:");
    assertThat(measure(folder, line)).singleElement().matches(MeasuredRun::carriedAll);
    measure(folder, line + " --baseline=run.json --html=run.html");
    assertThat(folder.resolve("run.html")).content().contains("Against the baseline");
  }
}
