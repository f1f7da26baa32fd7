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
/// Each socket queues little that it cannot send yet. While many are open, a new one also keeps a
/// small receive buffer, until it has shown that its data moves.
///
/// The kernel enlarges a buffer for two reasons: because it is read fast, and because data that the
/// window has allowed does not fit. A lock prevents both, and in the second case the kernel drops
/// the data. The sender then backs off, for up to two minutes. So a small buffer is locked only
/// while it is read.
///
/// **Thread:** the event loop of its channel.
public final class KernelBuffers {
  /// So many sockets have a receive buffer that the kernel lets grow.
  private static final int UNRESTRICTED_SOCKETS = 128;

  private static final int UNSENT_BYTES = 128 << 10;
  private static final int SMALL_UNSENT_BYTES = 4 << 10;

  /// Linux doubles it (socket(7)).
  private static final int SMALL_BUFFER_BYTES = 32 << 10;

  /// More than the peer and its kernel take for a reader that stands still.
  private static final int MOVING_BYTES = 1 << 20;

  /// SOL_SOCKET and SO_BUF_LOCK, since Linux 5.14. With 0, the kernel tunes both buffers again.
  private static final ChannelOption<Integer> SO_BUF_LOCK =
      new IntegerUnixChannelOption("SO_BUF_LOCK", 1, 72);

  private static final int SOCK_RCVBUF_LOCK = 2;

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

  /// False on a kernel that cannot unlock a buffer.
  private boolean canUnlock;

  KernelBuffers(Channel channel) {
    this.channel = channel;
  }

  /// Call it before a TCP socket connects or listens.
  ///
  /// A segment on loopback can be larger than a small window, and the sender would then wait 200 ms
  /// for each. And a window that was offered cannot be taken back, so each buffer begins small.
  public static void prepare(Channel channel) {
    if (channel instanceof EpollSocketChannel || channel instanceof EpollServerSocketChannel) {
      channel.config().setOption(TCP_MAXSEG, MAX_SEGMENT_BYTES);
      if (setLocked(channel, false)) { // a lock in the handshake would limit the window for good
        channel.config().setOption(ChannelOption.SO_RCVBUF, SMALL_BUFFER_BYTES);
        setLocked(channel, false);
      }
    }
  }

  /// False if the kernel is too old for that.
  private static boolean setLocked(Channel channel, boolean locked) {
    try {
      return channel.config().setOption(SO_BUF_LOCK, locked ? SOCK_RCVBUF_LOCK : 0);
    } catch (ChannelException _) {
      return false;
    }
  }

  void onConnected() {
    channel.closeFuture().addListener(_ -> OPEN.decrementAndGet());
    boolean isRestricted = OPEN.incrementAndGet() > UNRESTRICTED_SOCKETS;
    if (channel instanceof EpollSocketChannel tcp) {
      tcp.config().setTcpNotSentLowAt(isRestricted ? SMALL_UNSENT_BYTES : UNSENT_BYTES);
      if (isRestricted) {
        bytesToGrow = MOVING_BYTES;
        canUnlock = setLocked(channel, tcp.config().isAutoRead());
        if (!canUnlock) {
          tcp.config().setReceiveBufferSize(USUAL_BUFFER_BYTES); // locks it at the size it has
        }
      }
    } else if (isRestricted && channel instanceof EpollDomainSocketChannel unix) {
      unix.config().setSendBufferSize(SMALL_BUFFER_BYTES); // the sender is charged for the queue
    }
  }

  /// Reading begins or pauses.
  void onReading(boolean reads) {
    if (bytesToGrow > 0 && canUnlock && channel.isOpen()) {
      setLocked(channel, reads);
    }
  }

  void onRead(int bytes) {
    if (bytesToGrow > 0) {
      bytesToGrow = Math.max(0, bytesToGrow - bytes);
      if (bytesToGrow == 0 && !setLocked(channel, false)) {
        channel.config().setOption(ChannelOption.SO_RCVBUF, MOVING_BYTES);
      }
    }
  }
}
