package org.beaconrelay.server.transport;

import io.netty.channel.IoEventLoop;
import io.netty.channel.IoHandle;
import io.netty.channel.IoRegistration;

/// An [EventLoop] that runs on a Netty event loop.
abstract class NettyEventLoop implements EventLoop {
  final IoEventLoop loop;

  NettyEventLoop(IoEventLoop loop) {
    this.loop = loop;
  }

  /// Registers a handle. Call it on the loop's own thread.
  static IoRegistration register(IoEventLoop loop, IoHandle handle) {
    // On the loop's own thread, the registration is complete when the call returns.
    IoRegistration registration = loop.register(handle).getNow();
    if (registration == null) {
      throw new IllegalStateException("the event loop has stopped and accepts no descriptors");
    }
    return registration;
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
