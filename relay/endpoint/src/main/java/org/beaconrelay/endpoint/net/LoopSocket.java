package org.beaconrelay.endpoint.net;

import static java.util.Objects.requireNonNull;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import org.beaconrelay.base.threads.Failures;
import org.beaconrelay.machines.Loop;
import org.beaconrelay.machines.Socket;
import org.beaconrelay.watch.Readiness;
import org.beaconrelay.watch.ReadyListener;
import org.beaconrelay.watch.Watch;
import org.jspecify.annotations.Nullable;

/// The base class of sockets on an event loop: registration with epoll, tasks, timers, the move to
/// another loop, and the close.
///
/// A command only changes the state, and asks the socket to *settle* at the end of the turn. That
/// reports events, and tells epoll what to watch for. So no callback runs inside a command.
///
/// **Thread:** its loop. Any thread may close or reset it. **Owns:** its descriptor, which is never
/// used after the close: another socket may have the same number by then.
public abstract class LoopSocket implements Socket {
  /// Without any event, Netty would take the descriptor out of epoll. This reports an error once.
  private static final int ONLY_ERRORS = Readiness.EDGE_TRIGGERED;

  final Descriptor descriptor;
  private final Callbacks callbacks = new Callbacks();
  private final List<Runnable> closeTasks = new ArrayList<>(0);
  private final List<Timer> timers = new ArrayList<>(0);
  private volatile IoLoop loop;
  private volatile boolean isOpen = true;
  private @Nullable Watch watch;
  private int watchedFor;
  private boolean isSettleDue;
  private boolean resetsOnClose;

  /// The tasks that wait for the end of a move; null if there is no move.
  private @Nullable Queue<Runnable> held;

  LoopSocket(IoLoop loop, Descriptor descriptor) {
    this.loop = loop;
    this.descriptor = descriptor;
    if (!loop.add(callbacks)) {
      isOpen = false;
      descriptor.close();
    }
  }

  // ---- what a kind of socket adds

  /// @param readiness bits of [Readiness]
  abstract void onReady(int readiness);

  /// Reports what has changed since the last call.
  abstract void reportEvents();

  /// Bits of [Readiness].
  abstract int wantedReadiness();

  /// Memory has run out, or a callback has a defect. Data may be lost, so the socket must end.
  abstract void onDefect(Throwable defect);

  /// Frees what the socket holds.
  abstract void onClose();

  /// A Unix socket has no option for [#setResetOnClose].
  void setUnixResetOnClose(boolean resets) {}

  // ---- events

  private final class Callbacks implements ReadyListener, Runnable, IoLoop.Member {
    @Override
    public void onReady(int readiness) {
      loop.endWait();
      try {
        LoopSocket.this.onReady(readiness);
      } catch (RuntimeException | Error e) {
        onBug(e);
      }
    }

    @Override
    public void run() {
      if (isHere()) {
        try {
          settle();
        } catch (RuntimeException | Error e) {
          onBug(e);
        }
      }
    }

    @Override
    public void onBug(Throwable bug) {
      if (!(bug instanceof OutOfMemoryError)) {
        Failures.report(bug);
      }
      // A second error would end the thread of the loop.
      IoLoop.runTask(() -> onDefect(bug));
      IoLoop.runTask(LoopSocket.this::reset);
    }

    @Override
    public void closeNow() {
      LoopSocket.this.closeNow();
    }
  }

  final void settleSoon() {
    if (!isSettleDue) {
      isSettleDue = true;
      loop.execute(callbacks);
    }
  }

  private void settle() {
    isSettleDue = false;
    if (isOpen) {
      reportEvents();
    }
    if (isOpen) {
      int wanted = wantedReadiness();
      int readiness = wanted == 0 ? ONLY_ERRORS : wanted;
      if (watch == null) {
        watch = loop.watch(descriptor.intValue(), readiness, callbacks);
      } else if (readiness != watchedFor) {
        watch.watchFor(readiness);
      }
      watchedFor = readiness;
    }
  }

  private void unwatch() {
    if (watch != null) {
      watch.release();
      watch = null;
    }
  }

  // ---- its loop

  @Override
  public final IoLoop loop() {
    return loop;
  }

  /// Whether this thread may use the socket now.
  final boolean isHere() {
    return loop.isCurrent() && held == null;
  }

  @Override
  public final void execute(Runnable task) {
    loop.execute(new OwnTask(this, task));
  }

  /// No lambda: until the optimizing compiler has run, each capture costs a call into the JVM.
  private record OwnTask(LoopSocket socket, Runnable task) implements Runnable {
    @Override
    public void run() {
      socket.runOnLoop(task);
    }
  }

  private void runOnLoop(Runnable task) {
    if (!loop.isCurrent()) {
      execute(task);
    } else if (held == null) {
      task.run();
    } else {
      held.add(task);
    }
  }

  @Override
  public final void schedule(Duration delay, Runnable task) {
    if (!isHere()) {
      execute(() -> schedule(delay, task));
    } else if (isOpen) {
      timers.add(new Timer(delay, task));
    }
  }

  /// Ends with its socket. Otherwise it would keep that on the heap, and thousands close each
  /// second.
  private final class Timer implements Runnable {
    final Loop.Scheduled scheduled;
    private final Runnable task;

    Timer(Duration delay, Runnable task) {
      this.task = task;
      this.scheduled = loop.schedule(delay, () -> execute(this));
    }

    @Override
    public void run() {
      if (timers.remove(this)) {
        try {
          task.run();
        } catch (RuntimeException | Error e) {
          callbacks.onBug(e); // without its timer, the socket might never end
        }
      }
    }
  }

  @Override
  public final void moveTo(Loop target, Runnable then) {
    execute(
        () -> {
          if (target == loop) {
            then.run();
            return;
          }
          held = new ArrayDeque<>(0);
          // Behind the tasks that are in this loop's queue already, so that they keep their order.
          loop.execute(() -> depart((IoLoop) target, then));
        });
  }

  private void depart(IoLoop target, Runnable then) {
    unwatch();
    loop.remove(callbacks);
    loop = target;
    target.execute(() -> arrive(then));
  }

  private void arrive(Runnable then) {
    Queue<Runnable> tasks = requireNonNull(held);
    held = null;
    if (isOpen && !loop.add(callbacks)) {
      closeNow();
    }
    isSettleDue = false;
    settleSoon();
    IoLoop.runTask(then);
    tasks.forEach(task -> IoLoop.runTask(() -> runOnLoop(task)));
  }

  // ---- its end

  @Override
  public final boolean isOpen() {
    return isOpen;
  }

  @Override
  public final void whenClosed(Runnable task) {
    if (!isOpen) {
      execute(task);
    } else if (isHere()) {
      closeTasks.add(task);
    } else {
      execute(() -> whenClosed(task));
    }
  }

  @Override
  public final boolean resetDiscardsQueue() {
    return descriptor.isTcp();
  }

  @Override
  public final void setResetOnClose(boolean resets) {
    if (isOpen && resets != resetsOnClose) {
      if (descriptor.isTcp()) {
        descriptor.setResetOnClose(resets);
      } else {
        setUnixResetOnClose(resets);
      }
      resetsOnClose = resets;
    }
  }

  @Override
  public final void reset() {
    if (isHere()) {
      setResetOnClose(true);
      closeNow();
    } else {
      execute(this::reset);
    }
  }

  @Override
  public final void close() {
    if (!isHere()) {
      execute(this::close);
    } else if (isOpen) {
      beginClose();
    }
  }

  void beginClose() {
    closeNow();
  }

  final void closeNow() {
    if (!isOpen) {
      return;
    }
    isOpen = false;
    loop.remove(callbacks);
    unwatch();
    descriptor.close();
    timers.forEach(timer -> timer.scheduled.cancel());
    timers.clear();
    onClose();
    closeTasks.forEach(this::execute);
    closeTasks.clear();
  }
}
