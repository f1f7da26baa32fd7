package org.beaconrelay.watch;

import io.netty.channel.IoEventLoop;
import io.netty.channel.IoHandle;
import io.netty.channel.IoRegistration;
import io.netty.channel.unix.FileDescriptor;
import java.io.IOException;
import java.io.UncheckedIOException;
import org.jspecify.annotations.Nullable;

/// A descriptor that a Netty event loop watches, without a Netty channel. It extends FileDescriptor
/// instead of holding one, which saves an object per link.
public abstract class NettyWatch extends FileDescriptor implements Watch {
  private @Nullable ReadyListener listener;

  protected NettyWatch(int fd, ReadyListener listener) {
    super(fd);
    this.listener = listener;
  }

  /// Registers a handle. Call it on the loop's own thread.
  public static IoRegistration register(IoEventLoop loop, IoHandle handle) {
    // On the loop's own thread, the registration is complete when the call returns.
    IoRegistration registration = loop.register(handle).getNow();
    if (registration == null) {
      throw new IllegalStateException("the event loop has stopped and accepts no descriptors");
    }
    return registration;
  }

  public final void dispatch(int readiness) {
    ReadyListener current = listener;
    if (current == null) {
      return;
    }
    try {
      current.onReady(readiness);
    } catch (RuntimeException | AssertionError | VirtualMachineError e) {
      // Netty would pause the whole loop for a second, or end it.
      current.onBug(e);
    }
  }

  /// Reports no more events, and lets go of the listener.
  protected final void end() {
    listener = null;
  }

  public final boolean hasEnded() {
    return listener == null;
  }

  protected final void closeDescriptor() {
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
