package org.beaconrelay.app.supervisor;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.beaconrelay.app.fixtures.NotifySocket;
import org.beaconrelay.app.terminal.Terminal;
import org.beaconrelay.testing.Needs;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class NotifierTest {
  private static final int HANGING = 3;

  @TempDir private Path folder;

  private final ByteArrayOutputStream err = new ByteArrayOutputStream();

  private Notifier notifier(Map<String, String> environment) {
    PrintStream print = new PrintStream(err, true, StandardCharsets.UTF_8);
    return new Notifier(
        new Terminal(environment, InputStream.nullInputStream(), print, print, false));
  }

  @Test
  @Needs("python3")
  void feedsTheWatchdogOnlyWhileTheEventLoopsRespond() throws Exception {
    String name = folder.resolve("notify").toString();
    AtomicInteger asked = new AtomicInteger();
    try (NotifySocket systemd = NotifySocket.bind(name)) {
      Notifier notifier = notifier(Map.of("NOTIFY_SOCKET", name, "WATCHDOG_USEC", "20000"));
      notifier.ready("ready", _ -> asked.incrementAndGet() > HANGING);
      assertThat(systemd.next()).isEqualTo("READY=1 STATUS=ready");
      assertThat(systemd.next()).isEqualTo("WATCHDOG=1");
      assertThat(asked).hasValueGreaterThan(HANGING);
      notifier.stopping(Duration.ZERO);
      assertThat(err.toString(StandardCharsets.UTF_8))
          .startsWith("beacon: an event loop does not respond")
          .hasLineCount(HANGING);
    }
  }

  @Test
  void saysThatNobodyListens() {
    String name = folder.resolve("nobody").toString();
    notifier(Map.of("NOTIFY_SOCKET", name)).stopping(Duration.ofSeconds(1));
    assertThat(err.toString(StandardCharsets.UTF_8))
        .startsWith("beacon: warning: cannot notify systemd at " + name + ": ");
  }

  /// A relay that is not ready must not be reported as such.
  @Test
  @Needs("python3")
  void saysNothingOfAReloadBeforeItIsReady() throws Exception {
    String name = folder.resolve("notify").toString();
    try (NotifySocket systemd = NotifySocket.bind(name)) {
      Notifier notifier = notifier(Map.of("NOTIFY_SOCKET", name));
      notifier.reloading();
      notifier.reloaded();
      notifier.stopping(Duration.ofSeconds(1));
      assertThat(systemd.next()).startsWith("STOPPING=1 ");
    }
  }
}
