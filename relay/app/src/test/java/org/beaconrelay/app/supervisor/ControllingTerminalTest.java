package org.beaconrelay.app.supervisor;

import static org.assertj.core.api.Assertions.assertThat;
import static org.beaconrelay.app.supervisor.ControllingTerminal.SIGNAL_AFTER_LOSS;
import static org.beaconrelay.app.supervisor.ControllingTerminal.SIGNAL_BEFORE_LOSS;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The rule that attributes a SIGHUP to a closing terminal, in simulated time.
final class ControllingTerminalTest {
  private static final int PTS_0 = 34_816;
  private static final int NONE = 0;

  @TempDir private Path folder;

  private Duration now = Duration.ZERO;
  private Duration closesAt = Duration.ofDays(365);
  private Runnable duringSleep = () -> {};

  private Path stat() {
    return folder.resolve("stat");
  }

  private void setTerminal(int device) {
    try {
      Files.writeString(stat(), "7 (a) b 0 0) S 5 7 5 %d -1 4194304 0\n".formatted(device));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private boolean sleep(Duration duration) {
    duringSleep.run();
    now = now.plus(duration);
    if (now.compareTo(closesAt) >= 0) {
      setTerminal(NONE);
    }
    return true;
  }

  private ControllingTerminal startWith(int device) {
    setTerminal(device);
    return new ControllingTerminal(stat(), this::sleep);
  }

  @Test
  void withoutATerminalAReloadDoesNotWait() {
    assertThat(startWith(NONE).isClosing()).isFalse();
    assertThat(now).isZero();
  }

  @Test
  void inAnOpenTerminalItIsAReload() {
    assertThat(startWith(PTS_0).isClosing()).isFalse();
    assertThat(now).isEqualTo(SIGNAL_BEFORE_LOSS);
  }

  @Test
  void theSignalMayComeBeforeTheLoss() {
    closesAt = SIGNAL_BEFORE_LOSS;
    assertThat(startWith(PTS_0).isClosing()).isTrue();
  }

  @Test
  void theSignalMayComeSoonAfterTheLossAndIsAReloadLater() {
    ControllingTerminal terminal = startWith(PTS_0);
    setTerminal(NONE);
    List<Boolean> answers = new ArrayList<>();
    duringSleep = () -> answers.add(terminal.isClosing());
    terminal.awaitDetached();
    assertThat(answers).containsExactly(true);
    assertThat(now).isEqualTo(SIGNAL_AFTER_LOSS);
    assertThat(terminal.isClosing()).isFalse();
  }

  @Test
  void staysAttachedWhileTheTerminalIsOpen() {
    closesAt = Duration.ofMinutes(1);
    startWith(PTS_0).awaitDetached();
    assertThat(now).isEqualTo(closesAt.plus(SIGNAL_AFTER_LOSS));
  }

  @Test
  void anUnreadableFileNeverCausesAStop() throws IOException {
    ControllingTerminal terminal = startWith(PTS_0);
    Files.delete(stat());
    assertThat(terminal.isClosing()).isFalse();
    assertThat(new ControllingTerminal(stat(), this::sleep).isAttached()).isFalse();
  }
}
