package org.beaconrelay.app.supervisor;

import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.beaconrelay.base.threads.Failures;
import org.beaconrelay.base.threads.Waits;
import org.beaconrelay.server.linux.SignalActions;

/// SIGHUP, which asks a service to read its files again. It stops the service only if it comes from
/// a closing terminal.
///
/// The JVM would end on SIGHUP, so the launchers start a service with the signal ignored. That
/// loses no reload, because [#receive] comes before any file is read.
///
/// **Thread:** any. **Owns:** a thread, `beacon-terminal`, while the process has a terminal.
public final class Hangup {
  private static final int SIGHUP = 1;

  /// A launcher sets this property unless SIGHUP was ignored before it, as under nohup.
  private static final String IGNORED_BY_LAUNCHER = "beacon.launcherIgnoresHangup";

  private static final Semaphore RECEIVED = new Semaphore(0);
  private static volatile Consumer<String> log = _ -> {};

  private Hangup() {}

  /// Makes this process receive SIGHUP. Call it on a thread that lives as long as the process.
  public static void receive() {
    Runnable reload = RECEIVED::release;
    // This also replaces the JVM's own handler, which it has stored even for an ignored signal.
    boolean wasIgnored = !Signals.handle("HUP", reload);
    if (wasIgnored) {
      SignalActions.catchAndDiscard(SIGHUP);
    }
    boolean isUnderNohup = wasIgnored && !Boolean.getBoolean(IGNORED_BY_LAUNCHER);
    ControllingTerminal terminal =
        new ControllingTerminal(Path.of("/proc/self/stat"), Waits::sleep);
    if (isUnderNohup || !terminal.isAttached()) {
      Signals.handle("HUP", reload);
    } else {
      Signals.handle("HUP", () -> stopOrReload(terminal));
      Failures.startDaemon("beacon-terminal", () -> watch(terminal));
    }
  }

  /// Sets the log, which exists only once the options are read.
  static void logTo(Consumer<String> next) {
    log = next;
  }

  private static void stopOrReload(ControllingTerminal terminal) {
    if (terminal.isClosing()) {
      Signals.stopOnce(() -> log.accept("SIGHUP: the terminal has closed, so this process stops"));
    } else {
      RECEIVED.release();
    }
  }

  private static void watch(ControllingTerminal terminal) {
    terminal.awaitDetached();
    if (!Signals.isStopping()) {
      log.accept("the terminal has closed, and this process goes on without it");
    }
  }

  /// Whether one has arrived since the last [#await].
  public static boolean isPending() {
    return RECEIVED.availablePermits() > 0;
  }

  /// Waits for SIGHUP. Signals that have arrived since the last call count as one.
  ///
  /// @return whether it has arrived
  static boolean await(Duration atMost) throws InterruptedException {
    return RECEIVED.tryAcquire(atMost.toMillis(), TimeUnit.MILLISECONDS)
        && RECEIVED.drainPermits() >= 0;
  }
}
