package org.beaconrelay.server.link;

import java.util.function.BiConsumer;
import org.beaconrelay.server.linux.Errno;
import org.beaconrelay.server.time.Deadline;
import org.beaconrelay.watch.Readiness;
import org.beaconrelay.watch.ReadyListener;
import org.beaconrelay.watch.Watch;
import org.jspecify.annotations.Nullable;

/// A connection between two replicas before it becomes a [Hop]: sends one message when it is
/// connected, and receives one of a known length. It reads no byte after that.
///
/// **Thread:** shard-confined. **Owns:** its socket, until it has the message.
public final class HopOpening implements ReadyListener {
  private static final int EVENTS =
      Readiness.READABLE | Readiness.WRITABLE | Readiness.END_OF_STREAM | Readiness.EDGE_TRIGGERED;

  private final ShardIo io;
  private final int fd;
  private final byte[] received;
  private final BiConsumer<HopOpening, byte @Nullable []> onEnd;
  private final Deadline deadline = new Deadline(this::fail);
  private byte[] unsent;
  private int receivedBytes;
  private @Nullable Watch watch;

  /// @param message is sent first; may be empty
  /// @param answerLength at least 1
  /// @param onEnd gets the answer, and the socket ([#fd]) with it; or null if there is none in
  ///   time, and then the socket is closed. Not called after [#close].
  public HopOpening(
      ShardIo io,
      int fd,
      byte[] message,
      int answerLength,
      BiConsumer<HopOpening, byte @Nullable []> onEnd) {
    this.io = io;
    this.fd = fd;
    this.unsent = message;
    this.received = new byte[answerLength];
    this.onEnd = onEnd;
  }

  /// Starts the exchange.
  public void start(long timeoutNs) {
    io.deadlines().schedule(deadline, timeoutNs);
    watch = io.loop().watch(fd, EVENTS, this);
  }

  public int fd() {
    return fd;
  }

  @Override
  public void onReady(int readiness) {
    if (watch == null) {
      return;
    }
    if (unsent.length > 0) {
      if ((readiness & Readiness.WRITABLE) == 0) {
        return;
      }
      if (io.syscalls().send(fd, unsent) != unsent.length) {
        fail();
        return;
      }
      unsent = new byte[0];
    }
    receive();
  }

  private void receive() {
    while (receivedBytes < received.length) {
      int count =
          io.syscalls().receive(fd, received, receivedBytes, received.length - receivedBytes);
      if (count == -Errno.EAGAIN) {
        return;
      }
      if (count <= 0) {
        fail();
        return;
      }
      receivedBytes += count;
    }
    if (watch != null) {
      watch.release();
      watch = null;
    }
    io.deadlines().cancel(deadline);
    onEnd.accept(this, received);
  }

  private void fail() {
    close();
    onEnd.accept(this, null);
  }

  /// Closes the socket, if it has not been handed over. This sends a reset, because the other side
  /// may have paired a link with it already.
  public void close() {
    io.deadlines().cancel(deadline);
    if (watch != null) {
      io.syscalls().lingerZero(fd);
      watch.close();
      watch = null;
    }
  }

  @Override
  public void onBug(Throwable bug) {
    io.onBug().accept(bug);
    if (watch != null) {
      fail();
    }
  }
}
