package org.beaconrelay.endpoint.net;

import static java.util.Objects.requireNonNullElse;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.channel.socket.ChannelOutputShutdownException;
import io.netty.channel.unix.Errors;
import io.netty.channel.unix.IntegerUnixChannelOption;
import java.io.IOException;
import org.beaconrelay.endpoint.machine.Events;
import org.beaconrelay.endpoint.machine.ResetReason;
import org.beaconrelay.endpoint.session.LocalSocket;
import org.beaconrelay.endpoint.session.MemoryBudget;
import org.jspecify.annotations.Nullable;

/// Passes the events of a caller's or service's channel to its [LocalSocket].
///
/// The channel needs `ALLOW_HALF_CLOSURE`, and `AUTO_CLOSE` off: a service may answer and close
/// before it has read everything, and the answer must still arrive.
///
/// **Thread:** the event loop of its channel.
public final class LocalSocketHandler extends ChannelInboundHandlerAdapter {
  /// SOL_SOCKET and SO_ERROR of socket(7). Reading it clears the error.
  private static final ChannelOption<Integer> SO_ERROR =
      new IntegerUnixChannelOption("SO_ERROR", 1, 4);

  private final ChannelSocket socket;
  private final LocalSocket local;
  private final MemoryBudget memory;

  /// Null unless it is a TCP socket that has connected.
  private @Nullable BufferTuning tuning;

  private LocalSocketHandler(ChannelSocket socket, LocalSocket local, MemoryBudget memory) {
    this.socket = socket;
    this.local = local;
    this.memory = memory;
  }

  /// Adds a handler to a channel, which does not read until it has a connection.
  ///
  /// @param loop the loop with which the channel is registered, or is about to be
  /// @param memory counts its receive buffer in the kernel
  public static LocalSocket addTo(
      Channel channel, EventLoop loop, MemoryBudget memory, Events events) {
    ChannelSocket socket = new ChannelSocket(channel, loop);
    LocalSocket local = new LocalSocket(socket, events);
    channel.config().setRecvByteBufAllocator(new Headroom(local::creditBytes));
    channel.pipeline().addLast(new LocalSocketHandler(socket, local, memory));
    return local;
  }

  /// The [LocalSocket] that [#addTo] has created for a channel.
  public static LocalSocket of(Channel channel) {
    return channel.pipeline().get(LocalSocketHandler.class).local;
  }

  @Override
  public void handlerAdded(ChannelHandlerContext context) {
    // Not channelInactive, which can get lost during a move.
    socket.whenClosed(local::onClosed);
  }

  @Override
  public void channelActive(ChannelHandlerContext context) {
    if (socket.isOpen()) { // its connection can have reset it already
      SendQueue.limit(context.channel());
      if (context.channel() instanceof EpollSocketChannel tcp) {
        tuning = new BufferTuning(new KernelBuffers(tcp), socket, memory.kernelAccount());
        socket.tuneBuffer(tuning);
      }
    }
    context.channel().flush();
  }

  @Override
  public void channelRead(ChannelHandlerContext context, Object message) {
    ByteBuf data = (ByteBuf) message;
    if (tuning != null) {
      tuning.chargeTo(requireNonNullElse(local.kernelAccount(), memory.kernelAccount()));
      tuning.onRead(data.readableBytes(), local.creditBytes());
    }
    local.onData(data);
  }

  @Override
  public void channelReadComplete(ChannelHandlerContext context) {
    local.onReadComplete();
  }

  @Override
  public void userEventTriggered(ChannelHandlerContext context, Object event) {
    if (event == ChannelInputShutdownEvent.INSTANCE) {
      local.onInputEnd();
    }
  }

  @Override
  public void channelWritabilityChanged(ChannelHandlerContext context) {
    local.onWritabilityChanged();
  }

  /// A read or a write has failed. tcp(7): EPIPE means that the FIN arrived before the reset.
  @Override
  public void exceptionCaught(ChannelHandlerContext context, Throwable problem) {
    if (!(problem instanceof IOException)) {
      local.reset(ResetReason.OUT_OF_MEMORY); // data can be lost
      context.fireExceptionCaught(problem);
      return;
    }
    Throwable cause =
        problem instanceof ChannelOutputShutdownException ? problem.getCause() : problem;
    local.onBroken(
        !(cause instanceof Errors.NativeIoException error
            && error.expectedErr() == Errors.ERRNO_EPIPE_NEGATIVE));
  }

  /// The socket has an error while it is not read. EPIPE alone changes nothing: all data has
  /// arrived, and a host that has forgotten a closed socket answers keepalive probes with a reset.
  void onPendingError(Channel channel) {
    int error = channel.config().getOption(SO_ERROR);
    if (error != 0 && -error != Errors.ERRNO_EPIPE_NEGATIVE) {
      local.onBroken(true);
    }
  }
}
