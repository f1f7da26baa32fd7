package org.beaconrelay.app.commands.demo;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.beaconrelay.app.fixtures.BeaconProcess;
import org.beaconrelay.app.fixtures.Outcome;
import org.beaconrelay.app.terminal.ExitCode;
import org.beaconrelay.testing.Patience;
import org.beaconrelay.testing.Tools;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// `beacon demo` as a new user runs it.
final class DemoIT {
  @TempDir private Path folder;

  @Test
  void fetchesASecretAndShowsWhatTheRelaySaw() throws Exception {
    Outcome outcome;
    try (BeaconProcess demo = BeaconProcess.start(List.of(), folder, List.of("demo"))) {
      outcome = demo.awaitEnd();
    }
    assertThat(outcome.err()).isEmpty();
    assertThat(outcome.exitCode()).as(outcome.out()).isEqualTo(ExitCode.OK);
    assertThat(outcome.out())
        .containsPattern("answered +200 \\{\"data\":\\{\"password\":\"[0-9a-f]{24}\"}}")
        .containsPattern(
            "addresses +bridge at 127\\.0\\.0\\.1:\\d+ connected to 127\\.0\\.0\\.1:\\d+")
        .containsPattern("times +bridge opened .* paired .* closed")
        .containsPattern("bytes +bridge sent [\\d,]{4,}, received [\\d,]{4,}")
        .containsPattern("info_hash +[0-9a-f]{64}")
        .containsPattern("bytes +[1-9][\\d,]* spliced inside the kernel, 0 copied")
        .containsPattern("relayed bytes +not found")
        .containsPattern("secrets +not found")
        .containsPattern("killed +the relay .* after 4 MiB")
        .containsPattern("received +16,777,216 bytes on the same connection, [1-9]\\d? MiB through")
        .contains("they have the SHA-256 of those that were sent")
        .containsPattern("info_hash +found, so the search works");
    assertThat(outcome.out().lines()).allSatisfy(line -> assertThat(line).hasSizeLessThan(90));
  }

  @Test
  @Tag("system")
  void leavesNoProcessBehind() throws Exception {
    String variable = "DEMO_FOLDER=" + folder; // inherited by all its processes
    List<String> launcher = List.of(Tools.find("env"), variable);
    try (BeaconProcess demo = BeaconProcess.start(launcher, folder, List.of("demo"))) {
      Patience.until(Duration.ofSeconds(20), "a process of the demo", () -> isAnyWith(variable));
      demo.awaitEnd();
    }
    assertThat(processesWith(variable)).isEmpty();
  }

  private static boolean isAnyWith(String variable) {
    try {
      return !processesWith(variable).isEmpty();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static List<Path> processesWith(String variable) throws IOException {
    try (Stream<Path> processes = Files.list(Path.of("/proc"))) {
      return processes.filter(process -> isIn(process, variable)).toList();
    }
  }

  private static boolean isIn(Path process, String variable) {
    try {
      return Files.readString(process.resolve("environ"), ISO_8859_1).contains(variable);
    } catch (IOException e) {
      return false; // not a process, or it has exited
    }
  }
}
