package org.beaconrelay.endpoint.net;

import io.netty.channel.Channel;
import io.netty.channel.IoEvent;
import io.netty.channel.IoHandler;
import io.netty.channel.IoOps;
import io.netty.channel.IoRegistration;
import io.netty.channel.epoll.EpollIoEvent;
import io.netty.channel.epoll.EpollIoHandle;
import io.netty.channel.epoll.EpollIoOps;
import io.netty.channel.socket.DuplexChannel;
import io.netty.channel.unix.FileDescriptor;
import io.netty.util.AttributeKey;
import org.beaconrelay.endpoint.session.LocalSocket;
import org.jspecify.annotations.Nullable;

/// Stands between a channel and epoll, and corrects two things in Netty's transport.
///
/// **Half-closed connections.** Netty 4.2.18 removes a descriptor from epoll when it waits for no
/// event, which happens after a FIN, but then treats it as still registered. The next time that the
/// channel has to wait until it is writable, epoll_ctl(2) fails with ENOENT. With EPOLLET instead
/// of an empty event mask, the descriptor stays registered.
///
/// **Reads without credit.** After a FIN or a reset, Netty reads everything that the kernel holds,
/// also if auto-read is off. So a [LocalSocket] does not get these events. It finds the FIN when it
/// has read the data in front of it.
///
/// **Thread:** that of the event loop.
final class EpollRegistration implements IoRegistration {
  private static final AttributeKey<EpollRegistration> OF_CHANNEL =
      AttributeKey.valueOf(EpollRegistration.class, "registration");

  private final EpollIoHandle handle;
  private final Channel channel;
  private final Runnable onEvent;
  private final Runnable onCancel;
  private final IoRegistration epoll;
  private @Nullable LocalSocketHandler side;
  private EpollIoOps submitted = EpollIoOps.NONE;
  private @Nullable Runnable onWritable;

  /// @param handle that of a channel
  /// @param onEvent runs before each event is handled
  EpollRegistration(IoHandler handler, EpollIoHandle handle, Runnable onEvent, Runnable onCancel)
      throws Exception {
    this.onEvent = onEvent;
    this.handle = handle;
    this.channel = ((Channel.Unsafe) handle).voidPromise().channel();
    this.onCancel = onCancel;
    this.epoll = handler.register(new Events());
    EpollRegistration atFormerLoop = channel.attr(OF_CHANNEL).getAndSet(this);
    this.onWritable = atFormerLoop == null ? null : atFormerLoop.onWritable;
  }

  /// Runs a task when the kernel reports room in a socket, or its failure. Netty itself waits for
  /// that only after the kernel has refused a write.
  static void whenWritable(Channel channel, Runnable task) {
    EpollRegistration registration = channel.attr(OF_CHANNEL).get();
    registration.onWritable = task;
    registration.submit(registration.submitted);
  }

  @Override
  public long submit(IoOps ops) {
    if (side == null) {
      side = channel.pipeline().get(LocalSocketHandler.class);
    }
    submitted = (EpollIoOps) ops;
    if (side != null) {
      submitted = submitted.without(EpollIoOps.EPOLLRDHUP);
    }
    if (waitsForClosedOutput()) {
      submitted = submitted.without(EpollIoOps.EPOLLOUT);
    }
    EpollIoOps all = onWritable == null ? submitted : submitted.with(EpollIoOps.EPOLLOUT);
    return epoll.submit(all.value() == 0 ? EpollIoOps.EPOLLET : all);
  }

  /// Netty keeps EPOLLOUT after a failed write, and would spin until the channel is closed.
  private boolean waitsForClosedOutput() {
    return side != null
        && submitted.contains(EpollIoOps.EPOLLOUT)
        && ((DuplexChannel) channel).isOutputShutdown();
  }

  private void onEvent(EpollIoEvent event) {
    onEvent.run();
    LocalSocketHandler plain = side;
    if (plain == null || !channel.isActive() || channel.config().isAutoRead()) {
      handle.handle(this, event);
    } else {
      if (event.ops().contains(EpollIoOps.EPOLLOUT)) {
        handle.handle(this, (EpollIoEvent) () -> EpollIoOps.EPOLLOUT);
      }
      if (event.ops().contains(EpollIoOps.EPOLLERR) && channel.isOpen()) {
        plain.onPendingError(channel);
      }
    }
    Runnable task = event.ops().contains(EpollIoOps.EPOLLOUT) ? onWritable : null;
    if (task != null) {
      onWritable = null;
    }
    if ((task != null || waitsForClosedOutput()) && epoll.isValid()) {
      submit(submitted);
    }
    if (task != null) {
      task.run();
    }
  }

  @Override
  @SuppressWarnings("TypeParameterUnusedInFormals") // Netty's signature
  public <T> T attachment() {
    return epoll.attachment();
  }

  @Override
  public boolean isValid() {
    return epoll.isValid();
  }

  @Override
  public boolean cancel() {
    onCancel.run();
    return epoll.cancel();
  }

  private final class Events implements EpollIoHandle {
    @Override
    public void handle(IoRegistration registration, IoEvent event) {
      onEvent((EpollIoEvent) event);
    }

    @Override
    public FileDescriptor fd() {
      return handle.fd();
    }

    @Override
    public void close() {
      channel.unsafe().close(channel.unsafe().voidPromise());
    }
  }
}
