package org.beaconrelay.perf.plan;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.beaconrelay.app.fixtures.ProjectFiles;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// In a process of its own, because a calibration takes cores and leaves brokers running.
@Tag("system")
@Tag("measurements")
final class CalibrationIT {
  @Test
  @Timeout(value = 15, unit = TimeUnit.MINUTES)
  void measuresEachCostAndShowsItsProgress(@TempDir Path folder) throws Exception {
    Path result = folder.resolve("host.json");
    Path log = folder.resolve("log");
    Process plan =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "@../native-config/jvm.options",
                "@config/generator.options",
                "-Djava.library.path=../relay/app/target/native",
                "-Dperf.beacon=../beacon",
                "-cp",
                System.getProperty("java.class.path"),
                PlanCommand.class.getName(),
                "--calibrate",
                "--checks=1",
                "--clusters=1",
                "--out=" + result)
            .directory(ProjectFiles.root().resolve("perf").toFile())
            .redirectErrorStream(true)
            .redirectOutput(log.toFile())
            .start();
    try {
      assertThat(plan.waitFor()).as(Files.readString(log)).isZero();
    } finally {
      plan.destroyForcibly();
    }

    assertThat(Files.readString(log))
        .contains("step 1 of 20", "step 20 of 20", "## Ceilings", "## How well it predicts");
    assertThat(Costs.of(List.of(Source.read(result)), Source.published()).all().values())
        .noneMatch(Cost::isPublished)
        .extracting(Cost::traffic)
        .containsOnly(TrafficKind.PACED, TrafficKind.HANDSHAKES);
  }
}
