package org.beaconrelay.server.transport;

import io.netty.channel.unix.FileDescriptor;
import java.io.IOException;
import java.io.UncheckedIOException;
import org.jspecify.annotations.Nullable;

/// A descriptor that a Netty event loop watches, without a Netty channel. It extends FileDescriptor
/// instead of holding one, which saves an object per link.
abstract class NettyWatch extends FileDescriptor implements Watch {
  private @Nullable ReadyListener listener;

  NettyWatch(int fd, ReadyListener listener) {
    super(fd);
    this.listener = listener;
  }

  final void dispatch(int readiness) {
    ReadyListener current = listener;
    if (current == null) {
      return;
    }
    try {
      current.onReady(readiness);
    } catch (RuntimeException | AssertionError e) {
      // An exception must not reach Netty, which would pause the whole loop for a second.
      current.onBug(e);
    }
  }

  /// Reports no more events, and lets go of the listener.
  final void end() {
    listener = null;
  }

  final boolean hasEnded() {
    return listener == null;
  }

  final void closeDescriptor() {
    try {
      super.close();
    } catch (IOException e) {
      // close(2) has released the descriptor even if it reports an error.
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public abstract void close();
}
