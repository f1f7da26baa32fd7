package org.beaconrelay.endpoint.net;

import io.netty.channel.Channel;
import io.netty.channel.ChannelException;
import io.netty.channel.ChannelOption;
import io.netty.channel.epoll.EpollDomainSocketChannel;
import io.netty.channel.epoll.EpollServerSocketChannel;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.unix.IntegerUnixChannelOption;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;

/// Keeps the kernel from holding much data for callers and services that stand still. A container
/// is charged for that memory, and no budget of the process sees it.
///
/// Each socket queues little unsent data. While many sockets are open, a new one starts with a
/// small receive buffer, and gets the usual one after 1 MiB has passed. A small buffer is slow at a
/// distance, so a limited number of sockets get the usual one as soon as a transfer begins.
///
/// The kernel enlarges a buffer for two reasons: because it is read fast, and because data that the
/// window has allowed does not fit. A lock prevents both, and in the second case the kernel drops
/// the data. The sender then backs off, for up to two minutes. So a small buffer is locked only
/// while it is read.
///
/// **Thread:** the event loop of its channel.
public final class KernelBuffers {
  /// So many sockets get the usual buffers at once, and so many more when a transfer begins.
  private static final int UNRESTRICTED_SOCKETS = 128;

  private static final int UNSENT_BYTES = 128 << 10;
  private static final int SMALL_UNSENT_BYTES = 4 << 10;

  /// Linux doubles it (socket(7)).
  private static final int SMALL_BUFFER_BYTES = 32 << 10;

  /// More than the peer and its kernel take for a reader that stands still.
  private static final int MOVING_BYTES = 1 << 20;

  /// So much in a row, without an answer, is a transfer. It fits into TCP's first ten segments.
  private static final int TRANSFER_BYTES = 12 << 10;

  /// SOL_SOCKET and SO_BUF_LOCK, since Linux 5.14. With 0, the kernel tunes both buffers again.
  private static final ChannelOption<Integer> SO_BUF_LOCK =
      new IntegerUnixChannelOption("SO_BUF_LOCK", 1, 72);

  private static final int SOCK_RCVBUF_LOCK = 2;

  /// Half of the default of `net.ipv4.tcp_rmem`.
  private static final int USUAL_BUFFER_BYTES = 64 << 10;

  /// IPPROTO_TCP and TCP_MAXSEG of tcp(7).
  private static final ChannelOption<Integer> TCP_MAXSEG =
      new IntegerUnixChannelOption("TCP_MAXSEG", 6, 2);

  /// IPPROTO_TCP and TCP_WINDOW_CLAMP of tcp(7).
  private static final ChannelOption<Integer> TCP_WINDOW_CLAMP =
      new IntegerUnixChannelOption("TCP_WINDOW_CLAMP", 6, 10);

  /// That of jumbo frames, so that only loopback is affected.
  private static final int MAX_SEGMENT_BYTES = 9_000;

  private static final AtomicInteger OPEN = new AtomicInteger();
  private static final Semaphore EARLY = new Semaphore(UNRESTRICTED_SOCKETS);

  private final Channel channel;

  /// What has to be read until its data counts as moving; 0 if that does not matter any more.
  private long bytesToMove;

  private int bytesInARow;

  /// Whether it has a permit of [#EARLY], and so the usual receive buffer.
  private boolean isEarly;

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
    channel.closeFuture().addListener(_ -> onClosed());
    boolean isRestricted = OPEN.incrementAndGet() > UNRESTRICTED_SOCKETS;
    if (channel instanceof EpollSocketChannel tcp) {
      tcp.config().setTcpNotSentLowAt(isRestricted ? SMALL_UNSENT_BYTES : UNSENT_BYTES);
      canUnlock = setLocked(channel, isRestricted && tcp.config().isAutoRead());
      bytesToMove = isRestricted ? MOVING_BYTES : 0;
      if (isRestricted && !canUnlock) {
        tcp.config().setReceiveBufferSize(USUAL_BUFFER_BYTES); // locks it at the size it has
      } else if (!isRestricted && canUnlock) {
        enlarge();
      }
    } else if (isRestricted && channel instanceof EpollDomainSocketChannel unix) {
      unix.config().setSendBufferSize(SMALL_BUFFER_BYTES); // the sender is charged for the queue
    }
  }

  /// Reading begins or pauses.
  void onReading(boolean reads) {
    if (bytesToMove > 0 && !isEarly && canUnlock) {
      setLocked(channel, reads);
    }
  }

  void onWrite() {
    bytesInARow = 0;
  }

  void onRead(int bytes) {
    if (bytesToMove == 0) {
      return;
    }
    bytesToMove = Math.max(0, bytesToMove - bytes);
    bytesInARow += bytes;
    if (isEarly) {
      if (bytesToMove == 0) {
        endEarly();
      }
    } else if (bytesToMove == 0) {
      enlarge();
    } else if (bytesInARow >= TRANSFER_BYTES && EARLY.tryAcquire()) {
      isEarly = true;
      enlarge();
    }
  }

  private void enlarge() {
    if (canUnlock) {
      channel.config().setOption(ChannelOption.SO_RCVBUF, USUAL_BUFFER_BYTES);
      // The kernel has derived this limit from the small buffer, and would keep it.
      channel.config().setOption(TCP_WINDOW_CLAMP, 2 * USUAL_BUFFER_BYTES);
      setLocked(channel, false);
    } else {
      channel.config().setOption(ChannelOption.SO_RCVBUF, MOVING_BYTES);
    }
  }

  private void onClosed() {
    OPEN.decrementAndGet();
    bytesToMove = 0;
    endEarly();
  }

  private void endEarly() {
    if (isEarly) {
      isEarly = false;
      EARLY.release();
    }
  }
}
