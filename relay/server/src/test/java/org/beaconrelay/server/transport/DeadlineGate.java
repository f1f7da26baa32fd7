package org.beaconrelay.server.transport;

import java.util.ArrayList;
import java.util.List;
import org.beaconrelay.server.time.Deadlines;
import org.beaconrelay.watch.Readiness;
import org.beaconrelay.watch.ReadyListener;
import org.beaconrelay.watch.Watch;

/// Holds back the timers of all [Deadlines] of a relay. A test can then set a short timeout, which
/// cannot strike too early on a slow host. Deadlines that have become due run on [#release].
///
/// **Thread:** any.
public final class DeadlineGate {
  private final List<Runnable> due = new ArrayList<>();
  private boolean isHolding = true;

  /// Starts event loops whose deadlines are held.
  public EventLoops start(Transport transport, int count) {
    return new EventLoops(transport, count, GatedLoop::new);
  }

  public synchronized void hold() {
    isHolding = true;
  }

  public synchronized void release() {
    isHolding = false;
    due.forEach(Runnable::run);
    due.clear();
  }

  private synchronized boolean defer(Runnable onRelease) {
    if (isHolding) {
      due.add(onRelease);
    }
    return isHolding;
  }

  /// Other alarms end pauses, without which the relay would stand still.
  private static boolean isCalledByDeadlines() {
    return StackWalker.getInstance()
        .walk(
            frames ->
                frames
                    .map(StackWalker.StackFrame::getClassName)
                    .dropWhile(name -> !name.equals(LoopTimer.class.getName()))
                    .skip(1)
                    .limit(1)
                    .anyMatch(Deadlines.class.getName()::equals));
  }

  private final class GatedLoop implements EventLoop {
    private final EventLoop loop;

    GatedLoop(EventLoop loop) {
      this.loop = loop;
    }

    @Override
    public Watch watch(int fd, int readiness, ReadyListener listener) {
      boolean isGated = listener instanceof LoopTimer && isCalledByDeadlines();
      return loop.watch(fd, readiness, isGated ? new GatedAlarm(loop, listener) : listener);
    }

    @Override
    public void execute(Runnable action) {
      loop.execute(action);
    }

    @Override
    public void executeAfterPoll(Runnable action) {
      loop.executeAfterPoll(action);
    }

    @Override
    public void beforeEachPoll(Runnable action) {
      loop.beforeEachPoll(action);
    }

    @Override
    public boolean isCurrentThread() {
      return loop.isCurrentThread();
    }
  }

  private final class GatedAlarm implements ReadyListener {
    private final EventLoop loop;
    private final ReadyListener alarm;

    GatedAlarm(EventLoop loop, ReadyListener alarm) {
      this.loop = loop;
      this.alarm = alarm;
    }

    @Override
    public void onReady(int readiness) {
      if (!defer(this::ringAfterPoll)) {
        alarm.onReady(readiness);
      }
    }

    /// The relay first reads what the test has sent before the release.
    private void ringAfterPoll() {
      loop.execute(() -> loop.executeAfterPoll(() -> onReady(Readiness.READABLE)));
    }

    @Override
    public void onBug(Throwable bug) {
      alarm.onBug(bug);
    }
  }
}
