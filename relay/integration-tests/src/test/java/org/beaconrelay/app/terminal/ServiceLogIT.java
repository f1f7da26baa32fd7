package org.beaconrelay.app.terminal;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.beaconrelay.app.fixtures.BeaconProcess;
import org.beaconrelay.app.fixtures.RelayJar;
import org.beaconrelay.testing.Patience;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The lines of a service as they are written: with the time, unless the journal adds it.
@Tag("slow")
final class ServiceLogIT {
  private static final String TIME = "\\d{4}-\\d\\d-\\d\\dT\\d\\d:\\d\\d:\\d\\dZ";

  @TempDir private Path folder;

  /// Runs a relay that logs a warning, and stops it.
  ///
  /// @param variables shell commands that run before it
  private void run(String variables, String... options) throws Exception {
    String shell = "cd '%s'; exec >out 2>err; %s exec \"$@\"".formatted(folder, variables);
    List<String> all = new ArrayList<>(List.of("--listen=127.0.0.1:0", "--data-path=copy"));
    all.addAll(List.of(options));
    try (BeaconProcess relay =
        RelayJar.startBy(
            List.of("bash", "-c", shell, "bash"), folder, all.toArray(String[]::new))) {
      Patience.until(Duration.ofMinutes(1), "it is ready", () -> read("out").contains("\nready "));
      relay.terminate();
      assertThat(relay.awaitExitCode()).isZero();
    }
  }

  private String read(String name) {
    try {
      Path file = folder.resolve(name);
      return Files.exists(file) ? Files.readString(file) : "";
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Test
  void linesHaveTheTime() throws Exception {
    run("");
    assertThat(read("out").lines()).hasSize(5).allMatch(line -> line.matches(".* time=" + TIME));
    assertThat(read("err").lines())
        .isNotEmpty()
        .allMatch(line -> line.matches(TIME + " beacon: warning: .*"));
  }

  @Test
  void warningsHaveAPriorityForTheJournal() throws Exception {
    run("export JOURNAL_STREAM=$(stat -L -c %d:%i /proc/self/fd/2);");
    assertThat(read("out").lines()).allMatch(line -> line.matches(".* time=" + TIME));
    assertThat(read("err").lines())
        .isNotEmpty()
        .allMatch(line -> line.startsWith("<4>beacon: warning: "));
  }

  @Test
  void warningsAreOmittedWithLogLevelError() throws Exception {
    run("", "--log-level=error");
    assertThat(read("out")).contains(" log-level=error(flag) ");
    assertThat(read("err")).isEmpty();
  }
}
