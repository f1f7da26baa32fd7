package org.beaconrelay.server.transport;

import io.netty.channel.IoEventLoop;

/// An [EventLoop] that runs on a Netty event loop.
abstract class NettyEventLoop implements EventLoop {
  final IoEventLoop loop;

  NettyEventLoop(IoEventLoop loop) {
    this.loop = loop;
  }

  @Override
  public void execute(Runnable action) {
    loop.execute(action);
  }

  @Override
  public void executeAfterPoll(Runnable action) {
    assert isCurrentThread();
    ((SleepingLoops.Loop) loop).afterPoll.add(action);
  }

  @Override
  public void beforeEachPoll(Runnable action) {
    ((SleepingLoops.Loop) loop).beforePoll = action;
  }

  @Override
  public boolean isCurrentThread() {
    return loop.inEventLoop();
  }
}
