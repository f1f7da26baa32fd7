package org.beaconrelay.endpoint.net;

import io.netty.channel.Channel;
import io.netty.channel.ChannelException;
import io.netty.channel.ChannelOption;
import io.netty.channel.epoll.EpollDomainSocketChannel;
import io.netty.channel.epoll.EpollServerSocketChannel;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.unix.IntegerUnixChannelOption;
import java.util.concurrent.atomic.AtomicInteger;

/// Keeps the kernel from holding much data for callers and services that stand still. A container
/// is charged for that memory, and no budget of the process sees it.
///
/// Each socket queues little that it cannot send yet. While many are open, a new one also gets a
/// small receive buffer, until it has shown that its data moves.
///
/// **Thread:** the event loop of its channel.
public final class KernelBuffers {
  /// So many sockets keep the kernel's own receive buffer, which begins at 128 KiB and grows.
  private static final int UNRESTRICTED_SOCKETS = 128;

  private static final int UNSENT_BYTES = 128 << 10;
  private static final int SMALL_UNSENT_BYTES = 4 << 10;

  /// Linux doubles it (socket(7)), which gives the window that the handshake has offered already.
  private static final int SMALL_BUFFER_BYTES = 32 << 10;

  /// More than the peer and its kernel take for a reader that stands still.
  private static final int MOVING_BYTES = 1 << 20;

  /// SOL_SOCKET and SO_BUF_LOCK, since Linux 5.14. With 0, the kernel tunes both buffers again.
  private static final ChannelOption<Integer> SO_BUF_LOCK =
      new IntegerUnixChannelOption("SO_BUF_LOCK", 1, 72);

  /// Half of the default of `net.ipv4.tcp_rmem`.
  private static final int USUAL_BUFFER_BYTES = 64 << 10;

  /// IPPROTO_TCP and TCP_MAXSEG of tcp(7).
  private static final ChannelOption<Integer> TCP_MAXSEG =
      new IntegerUnixChannelOption("TCP_MAXSEG", 6, 2);

  /// That of jumbo frames, so that only loopback is affected.
  private static final int MAX_SEGMENT_BYTES = 9_000;

  private static final AtomicInteger OPEN = new AtomicInteger();

  private final Channel channel;

  /// What has to be read until the receive buffer may grow; 0 if it already may.
  private long bytesToGrow;

  KernelBuffers(Channel channel) {
    this.channel = channel;
  }

  /// Call it before a TCP socket connects or accepts. A segment on loopback can be larger than a
  /// small window, and the sender would then wait 200 ms for each.
  public static void limitSegments(Channel channel) {
    if (channel instanceof EpollSocketChannel || channel instanceof EpollServerSocketChannel) {
      channel.config().setOption(TCP_MAXSEG, MAX_SEGMENT_BYTES);
    }
  }

  /// Not earlier, because a small buffer in the handshake would limit the window for good.
  void onConnected() {
    channel.closeFuture().addListener(_ -> OPEN.decrementAndGet());
    boolean isRestricted = OPEN.incrementAndGet() > UNRESTRICTED_SOCKETS;
    if (channel instanceof EpollSocketChannel tcp) {
      tcp.config().setTcpNotSentLowAt(isRestricted ? SMALL_UNSENT_BYTES : UNSENT_BYTES);
      if (isRestricted) {
        tcp.config().setReceiveBufferSize(SMALL_BUFFER_BYTES);
        bytesToGrow = MOVING_BYTES;
      }
    } else if (isRestricted && channel instanceof EpollDomainSocketChannel unix) {
      unix.config().setSendBufferSize(SMALL_BUFFER_BYTES); // the sender is charged for the queue
    }
  }

  void onRead(int bytes) {
    if (bytesToGrow > 0) {
      bytesToGrow = Math.max(0, bytesToGrow - bytes);
      if (bytesToGrow == 0) {
        grow();
      }
    }
  }

  private void grow() {
    channel.config().setOption(ChannelOption.SO_RCVBUF, USUAL_BUFFER_BYTES);
    try {
      channel.config().setOption(SO_BUF_LOCK, 0);
    } catch (ChannelException _) {
      channel.config().setOption(ChannelOption.SO_RCVBUF, MOVING_BYTES); // an older kernel
    }
  }
}
