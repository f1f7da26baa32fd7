package org.beaconrelay.server.transport;

import java.util.concurrent.Executor;
import org.beaconrelay.watch.ReadyListener;
import org.beaconrelay.watch.Watch;

/// A thread that watches descriptors and runs actions. For delayed actions, use a [LoopTimer].
public interface EventLoop extends Executor {
  /// Watches a descriptor. Call it on the loop's own thread.
  ///
  /// @param readiness bits of [org.beaconrelay.watch.Readiness]
  Watch watch(int fd, int readiness, ReadyListener listener);

  /// Runs an action after the next check of the descriptors, which does not wait. Call it on the
  /// loop's own thread.
  ///
  /// Use it to continue long work. With [#execute], Netty would run one step after the other for up
  /// to a second, and serve no descriptor meanwhile.
  void executeAfterPoll(Runnable action);

  /// Runs an action on the loop's thread before each check of its descriptors. Replaces an earlier
  /// one.
  void beforeEachPoll(Runnable action);

  /// Whether the calling thread is the loop's own.
  boolean isCurrentThread();
}
