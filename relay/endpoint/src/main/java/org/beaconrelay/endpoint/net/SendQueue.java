package org.beaconrelay.endpoint.net;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.channel.epoll.EpollDomainSocketChannel;
import io.netty.channel.epoll.EpollSocketChannel;

/// Keeps the kernel from holding much data for a caller or service that does not read. What has to
/// wait then stays in the process, where the budget counts it.
///
/// TCP_NOTSENT_LOWAT is not enough for that: the kernel still fills the packet that it has begun,
/// with up to 64 KiB. So this handler delays a flush until that packet has left.
///
/// **Thread:** the event loop of its channel.
final class SendQueue extends ChannelOutboundHandlerAdapter {
  private static final int UNSENT_BYTES = 4 << 10;

  /// The sender is charged for the queue of a Unix socket. Linux doubles it (socket(7)).
  private static final int UNIX_SEND_BYTES = 32 << 10;

  /// Small answers need no check.
  private static final int CHECK_AFTER_BYTES = 8 << 10;

  private long unflushedBytes;
  private int unflushedBuffers;

  /// What was flushed since the queue was last seen to be short.
  private long uncheckedBytes;

  private boolean isWaiting;

  /// Call it when a socket has connected.
  static void limit(Channel channel) {
    if (channel instanceof EpollSocketChannel tcp) {
      tcp.config().setTcpNotSentLowAt(UNSENT_BYTES);
      tcp.pipeline().addLast(new SendQueue());
    } else if (channel instanceof EpollDomainSocketChannel unix) {
      unix.config().setSendBufferSize(UNIX_SEND_BYTES);
    }
  }

  /// The number of buffers that wait for a flush. Netty counts only the others.
  static int unflushedBuffers(Channel channel) {
    SendQueue queue = channel.pipeline().get(SendQueue.class);
    return queue == null ? 0 : queue.unflushedBuffers;
  }

  @Override
  public void write(ChannelHandlerContext context, Object message, ChannelPromise promise) {
    unflushedBytes += ((ByteBuf) message).readableBytes();
    unflushedBuffers++;
    context.write(message, promise);
  }

  @Override
  public void flush(ChannelHandlerContext context) {
    if (isWaiting) {
      return;
    }
    Channel channel = context.channel();
    if (uncheckedBytes >= CHECK_AFTER_BYTES && unflushedBytes > 0 && channel.isActive()) {
      uncheckedBytes = 0;
      if (TcpInfo.unsentBytes(channel) >= UNSENT_BYTES) {
        isWaiting = true;
        EpollRegistration.whenWritable(channel, () -> flushNow(context));
        return;
      }
    }
    flushNow(context);
  }

  private void flushNow(ChannelHandlerContext context) {
    isWaiting = false;
    uncheckedBytes += unflushedBytes;
    unflushedBytes = 0;
    unflushedBuffers = 0;
    context.flush();
  }
}
