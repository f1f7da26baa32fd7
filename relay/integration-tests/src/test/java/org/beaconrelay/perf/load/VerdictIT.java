package org.beaconrelay.perf.load;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import org.beaconrelay.app.fixtures.ProjectFiles;
import org.beaconrelay.perf.results.MeasuredRuns;
import org.beaconrelay.testing.Needs;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Terminal, page and JSON of `beacon load` say what the run has seen.
@Tag("system")
final class VerdictIT {
  /// Every kernel has Reno, and no host has it as its default.
  private static final String SCRIPT =
      """
      ip link set lo up
      ip route replace local 127.0.0.1 dev lo table local congctl reno
      exec "$0" load mixed --set messages=1000000 --set pairings=0 --set mbit=1 --set warmup=0s \\
        --set duration=3s --html page.html --out result.json
      """;

  @Test
  @Needs(value = "ip", root = true)
  void namesThePartThatFellShortAndTheCongestionControlOfTheRoute(@TempDir Path folder)
      throws Exception {
    Process load =
        new ProcessBuilder(
                "unshare",
                "--net",
                "sh",
                "-ec",
                SCRIPT,
                ProjectFiles.root().resolve("beacon").toString())
            .directory(folder.toFile())
            .redirectErrorStream(true)
            .start();
    String terminal;
    try {
      terminal = load.inputReader().readAllAsString();
      assertThat(load.waitFor()).as(terminal).isOne();
    } finally {
      load.destroy();
    }

    String page = Files.readString(folder.resolve("page.html")).replaceAll("</?code>", "");
    assertThat(terminal.lines().filter(line -> line.startsWith("The load is too high")))
        .singleElement()
        .satisfies(
            verdict -> {
              assertThat(verdict).contains("of 1000000 messages per second", "--set messages=");
              assertThat(page).contains(verdict);
            });
    String reno = "congestion control reno";
    assertThat(terminal).contains(reno).doesNotContain("has passed");
    assertThat(page).contains(reno);
    assertThat(MeasuredRuns.read(folder.resolve("result.json")).facts()).containsEntry("tcp", reno);
  }
}
