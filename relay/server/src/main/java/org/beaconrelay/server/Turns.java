package org.beaconrelay.server;

import java.util.ArrayDeque;
import java.util.Queue;
import org.beaconrelay.server.transport.EventLoop;

/// A queue of actions for an event loop. The loop runs them in order, and serves its descriptors
/// between them. With [EventLoop#execute], many actions would run without a break.
///
/// **Thread:** the loop's.
final class Turns {
  private final EventLoop loop;

  private final Queue<Runnable> waiting = new ArrayDeque<>();

  Turns(EventLoop loop) {
    this.loop = loop;
  }

  void add(Runnable action) {
    if (waiting.isEmpty()) {
      loop.executeAfterPoll(this::runSome);
    }
    waiting.add(action);
  }

  private void runSome() {
    long begunNs = System.nanoTime();
    try {
      do {
        waiting.remove().run();
      } while (!waiting.isEmpty() && System.nanoTime() - begunNs < LinkSteps.STEP_NS);
    } finally {
      if (!waiting.isEmpty()) {
        loop.executeAfterPoll(this::runSome);
      }
    }
  }
}
