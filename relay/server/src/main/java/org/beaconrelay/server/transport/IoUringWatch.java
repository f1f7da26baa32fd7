package org.beaconrelay.server.transport;

import org.beaconrelay.server.linux.Errno;
import org.beaconrelay.watch.NettyWatch;
import org.beaconrelay.watch.Readiness;
import org.beaconrelay.watch.ReadyListener;

/// A descriptor that Netty's io_uring loop watches with a poll request (io_uring_enter(2)).
///
/// A multishot poll is edge-triggered and stays active. A level-triggered watch uses a single-shot
/// poll, which is submitted again after each event. To change the watched events, the poll is
/// cancelled and a new one submitted.
///
/// An active poll keeps the socket open even after close(2). So the poll is cancelled first; the
/// kernel handles the cancellation before the loop sleeps.
final class IoUringWatch extends NettyWatch {
  private final PollGroup group;
  private final byte slot;
  private boolean polling;
  private int readiness;
  private long pollId;

  IoUringWatch(int fd, ReadyListener listener, PollGroup group, byte slot) {
    super(fd, listener);
    this.group = group;
    this.slot = slot;
  }

  @Override
  public void watchFor(int readiness) {
    endPoll();
    this.readiness = readiness;
    beginPoll();
  }

  private void beginPoll() {
    boolean edge = (readiness & Readiness.EDGE_TRIGGERED) != 0;
    pollId = group.beginPoll(slot, intValue(), readiness & ~Readiness.EDGE_TRIGGERED, edge);
    polling = true;
  }

  private void endPoll() {
    if (polling) {
      polling = false;
      group.endPoll(slot, pollId);
    }
  }

  /// Handles a completion of the current poll.
  ///
  /// @param result the ready events, or `-errno`
  /// @param more whether the poll stays active
  void onPolled(int result, boolean more) {
    if (!polling || result == -Errno.ECANCELED) {
      return; // a poll that was cancelled
    }
    polling = more;
    dispatch(result < 0 ? Readiness.ERROR : result);
    if (!polling && !hasEnded()) {
      beginPoll();
    }
  }

  @Override
  public void close() {
    if (hasEnded()) {
      return; // Netty closes all handles when the loop stops
    }
    release();
    closeDescriptor();
  }

  @Override
  public void release() {
    endPoll();
    end();
    group.remove(slot);
  }
}
