package org.beaconrelay.app.supervisor;

import java.time.Duration;
import java.util.Map;
import org.beaconrelay.app.terminal.Terminal;
import org.beaconrelay.app.values.Durations;
import org.beaconrelay.base.threads.Failures;
import org.beaconrelay.base.threads.Spans;
import org.beaconrelay.server.linux.Errno;
import org.beaconrelay.server.linux.UnixDatagram;
import org.jspecify.annotations.Nullable;

/// The client of sd_notify(3), which tells systemd the state of this service. It does nothing
/// without NOTIFY_SOCKET.
///
/// **Thread:** any.
public final class Notifier {
  /// Tells whether the event loops respond.
  public interface Liveness {
    /// @throws InterruptedException if the thread is interrupted while it waits
    boolean responds(Duration atMost) throws InterruptedException;
  }

  /// Time for the steps after the drain timeout.
  private static final Duration STOP_MARGIN = Duration.ofSeconds(30);

  private final Terminal terminal;
  private final @Nullable String socket;
  private final long parent = Supervisor.parentPid();
  private volatile boolean ready;
  private volatile boolean left;

  public Notifier(Terminal terminal) {
    this.terminal = terminal;
    this.socket = terminal.environment().get("NOTIFY_SOCKET");
  }

  /// Reports that the service is ready, and from now on that it is alive.
  ///
  /// @param status shown by `systemctl status`
  public synchronized void ready(Object status, Liveness liveness) {
    send((hasFirstParent() ? "READY=1\n" : "") + "STATUS=" + status);
    if (ready) {
      return;
    }
    ready = true;
    Duration timeout = watchdogTimeout(terminal.environment());
    if (socket != null && timeout.isPositive()) {
      Failures.startDaemon(
          "beacon-watchdog", () -> keepAlive(Spans.dividedBy(timeout, 2), liveness));
    }
  }

  /// Reports that the service reads its files again, as `Type=notify-reload` requires.
  synchronized void reloading() {
    if (ready && hasFirstParent()) {
      // On Linux, nanoTime is the clock that systemd expects: CLOCK_MONOTONIC.
      send("RELOADING=1\nMONOTONIC_USEC=" + System.nanoTime() / 1_000);
    }
  }

  synchronized void reloaded() {
    if (ready && hasFirstParent()) {
      send("READY=1");
    }
  }

  /// Once a restart has ended the script `serve`, systemd would attribute READY=1 to the next
  /// process.
  private boolean hasFirstParent() {
    return parent == Supervisor.parentPid();
  }

  /// Replaces the status text that `systemctl status` shows.
  public void status(Object status) {
    send("STATUS=" + status);
  }

  /// Reports that the service stops, and asks for the time that this takes.
  ///
  /// @param drainTimeout 0 for none
  public synchronized void stopping(Duration drainTimeout) {
    ready = false;
    Duration atMost = (drainTimeout.isZero() ? Durations.MAX : drainTimeout).plus(STOP_MARGIN);
    send(
        "STOPPING=1\nEXTEND_TIMEOUT_USEC=%d\nSTATUS=draining: open connections may continue for %s"
            .formatted(
                atMost.toSeconds() * 1_000_000,
                drainTimeout.isZero() ? "any time" : Durations.format(drainTimeout)));
  }

  /// Stops all reports, because another process has taken over the service.
  public synchronized void leave() {
    ready = false;
    left = true;
  }

  private void send(String state) {
    if (socket == null || left) {
      return;
    }
    terminal.debug("notifying systemd: " + state.replace('\n', ' '));
    int result = UnixDatagram.send(socket, state);
    if (result < 0) {
      terminal.warn("cannot notify systemd at %s: %s".formatted(socket, Errno.text(-result)));
    }
  }

  // ---- watchdog

  /// @return 0 if systemd does not watch this process
  private static Duration watchdogTimeout(Map<String, String> environment) {
    String timeoutUs = environment.getOrDefault("WATCHDOG_USEC", "");
    String self = String.valueOf(ProcessHandle.current().pid());
    return timeoutUs.matches("[0-9]{1,15}")
            && environment.getOrDefault("WATCHDOG_PID", self).equals(self)
        ? Duration.ofNanos(Long.parseLong(timeoutUs) * 1_000)
        : Duration.ZERO;
  }

  private void keepAlive(Duration interval, Liveness liveness) throws InterruptedException {
    while (ready) {
      if (liveness.responds(interval)) {
        send("WATCHDOG=1");
      } else if (ready) {
        terminal.complain("an event loop does not respond; systemd restarts the service");
      }
      Thread.sleep(interval);
    }
  }
}
