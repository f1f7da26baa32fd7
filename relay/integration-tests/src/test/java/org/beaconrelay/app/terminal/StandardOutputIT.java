package org.beaconrelay.app.terminal;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import org.beaconrelay.app.fixtures.BeaconProcess;
import org.beaconrelay.app.fixtures.Outcome;
import org.beaconrelay.app.fixtures.RelayJar;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Commands whose standard output cannot be written to.
@Tag("slow")
final class StandardOutputIT {
  @TempDir private Path folder;

  private Outcome version(String shell) throws Exception {
    List<String> launcher = List.of("bash", "-c", shell, "bash");
    try (BeaconProcess version = BeaconProcess.start(launcher, folder, List.of("version"))) {
      return version.awaitEnd();
    }
  }

  /// As behind `| head`.
  @Test
  void aClosedPipeIsNoFailure() throws Exception {
    Outcome outcome = version("\"$@\" | true; exit ${PIPESTATUS[0]}");
    assertThat(outcome.err()).isEmpty();
    assertThat(outcome.exitCode()).isZero();
  }

  @Test
  void aFullDiskIsAFailure() throws Exception {
    Outcome outcome = version("exec \"$@\" >/dev/full");
    assertThat(outcome.err()).isEqualTo("beacon: standard output: could not be written\n");
    assertThat(outcome.exitCode()).isEqualTo(1);
  }

  /// As behind a log driver that hangs. The option causes a warning before the relay is ready.
  @Test
  void aLogThatNobodyReadsDoesNotStopAService() throws Exception {
    // dd stops when the pipe is full. Its size depends on the page size and on the user's other
    // pipes.
    String full =
        "mkfifo log; exec 8<>log; dd if=/dev/zero of=log oflag=nonblock; exec \"$@\" 2>&8";
    List<String> launcher = List.of("bash", "-c", "cd '%s'; %s".formatted(folder, full), "bash");
    try (RelayJar relay = RelayJar.readyBy(launcher, folder, "--data-path", "copy")) {
      relay.terminate();
      assertThat(relay.awaitExitCode()).isZero();
    }
  }
}
