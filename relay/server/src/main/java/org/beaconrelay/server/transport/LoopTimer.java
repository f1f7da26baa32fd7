package org.beaconrelay.server.transport;

import java.util.function.Consumer;
import org.beaconrelay.server.linux.Errno;
import org.beaconrelay.server.linux.TimerFd;
import org.beaconrelay.watch.Readiness;
import org.beaconrelay.watch.ReadyListener;
import org.beaconrelay.watch.Watch;
import org.jspecify.annotations.Nullable;

/// A reusable timer of an event loop, exact to some microseconds.
///
/// Netty's own timers allocate memory, and with io_uring they cost one more system call per wake-up
/// (see [SleepingLoops]).
///
/// **Thread:** the loop's, except the constructor. **Owns:** a descriptor.
public final class LoopTimer implements ReadyListener {
  /// Short, because it can replace a time that the action has set.
  private static final long RETRY_NS = 10_000_000;

  private final TimerFd timer = new TimerFd();
  private final EventLoop loop;
  private final Runnable action;
  private final Consumer<Throwable> onBug;
  private final int fd;
  private @Nullable Watch watch;

  /// @param onBug receives exceptions of the action, which are defects. The action then runs again.
  /// @throws IllegalStateException if no descriptor is left
  public LoopTimer(EventLoop loop, Runnable action, Consumer<Throwable> onBug) {
    this.loop = loop;
    this.action = action;
    this.onBug = onBug;
    this.fd = timer.open();
    if (fd < 0) {
      throw new IllegalStateException("cannot create a timer: " + Errno.text(-fd));
    }
  }

  /// Runs the action once, `delayNs` from now, which is more than 0. Replaces an earlier setting.
  public void set(long delayNs) {
    if (watch == null) {
      watch = loop.watch(fd, Readiness.READABLE | Readiness.EDGE_TRIGGERED, this);
    }
    timer.set(fd, delayNs);
  }

  @Override
  public void onReady(int readiness) {
    action.run();
  }

  @Override
  public void onBug(Throwable bug) {
    set(RETRY_NS); // the action may not have set its next time
    onBug.accept(bug);
  }

  /// Closes the timer. Call it once.
  public void close() {
    if (watch == null) {
      timer.close(fd);
    } else {
      watch.close();
    }
  }
}
