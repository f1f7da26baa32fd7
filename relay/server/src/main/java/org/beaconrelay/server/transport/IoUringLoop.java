package org.beaconrelay.server.transport;

import io.netty.channel.IoEventLoop;
import java.util.ArrayDeque;
import java.util.Deque;
import org.beaconrelay.watch.ReadyListener;
import org.beaconrelay.watch.Watch;

/// An event loop that watches descriptors with poll requests of its ring. Creates [PollGroup]s as
/// needed.
final class IoUringLoop extends NettyEventLoop {
  private final Deque<PollGroup> withRoom = new ArrayDeque<>();
  private final DeferredPolls deferred;

  IoUringLoop(IoEventLoop loop) {
    super(loop);
    SleepingLoops.Loop own = (SleepingLoops.Loop) loop;
    deferred = new DeferredPolls(own::hasTasks);
    own.deferred = deferred;
  }

  @Override
  public Watch watch(int fd, int readiness, ReadyListener listener) {
    PollGroup group = withRoom.peek();
    if (group == null) {
      group = new PollGroup(deferred, withRoom::add);
      group.register(loop);
      withRoom.add(group);
    }
    IoUringWatch watch = group.add(fd, listener);
    if (group.isFull()) {
      withRoom.remove();
    }
    watch.watchFor(readiness);
    return watch;
  }
}
