package org.beaconrelay.endpoint.net;

import io.netty.channel.Channel;
import io.netty.channel.ChannelException;
import io.netty.channel.ChannelOption;
import io.netty.channel.epoll.EpollServerSocketChannel;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.unix.IntegerUnixChannelOption;

/// The options of the kernel's receive buffer for a caller or service. [BufferTuning] chooses them.
///
/// **Thread:** the event loop of its channel.
public final class KernelBuffers implements BufferTuning.Kernel {
  /// SOL_SOCKET and SO_BUF_LOCK, since Linux 5.14. With 0, the kernel tunes both buffers again.
  private static final ChannelOption<Integer> SO_BUF_LOCK =
      new IntegerUnixChannelOption("SO_BUF_LOCK", 1, 72);

  private static final int SOCK_RCVBUF_LOCK = 2;

  /// IPPROTO_TCP and TCP_MAXSEG of tcp(7).
  private static final ChannelOption<Integer> TCP_MAXSEG =
      new IntegerUnixChannelOption("TCP_MAXSEG", 6, 2);

  /// IPPROTO_TCP and TCP_WINDOW_CLAMP of tcp(7).
  private static final ChannelOption<Integer> TCP_WINDOW_CLAMP =
      new IntegerUnixChannelOption("TCP_WINDOW_CLAMP", 6, 10);

  /// That of jumbo frames, so that only loopback is affected.
  private static final int MAX_SEGMENT_BYTES = 9_000;

  /// Twice the default of `net.core.rmem_max`, until a socket has shown the real one.
  private static volatile int maxSettableBytes = 2 * 212_992;

  private static volatile boolean isMaxKnown;

  private final Channel channel;
  private final boolean canUnlock;
  private boolean isLocked;

  KernelBuffers(EpollSocketChannel channel) {
    this.channel = channel;
    this.canUnlock = tryToUnlock(channel);
  }

  /// Call it before a TCP socket connects or listens.
  ///
  /// A segment on loopback can be larger than a small window, and the sender would then wait 200 ms
  /// for each. And a window that was offered cannot be taken back, so each buffer begins small.
  public static void prepare(Channel channel) {
    if (channel instanceof EpollSocketChannel || channel instanceof EpollServerSocketChannel) {
      channel.config().setOption(TCP_MAXSEG, MAX_SEGMENT_BYTES);
      if (tryToUnlock(channel)) {
        if (!isMaxKnown) { // a container may not see the sysctl
          setReceiveBytes(channel, Integer.MAX_VALUE);
          maxSettableBytes = channel.config().getOption(ChannelOption.SO_RCVBUF);
          isMaxKnown = true;
        }
        setReceiveBytes(channel, BufferTuning.FIRST_BYTES);
        tryToUnlock(channel); // a lock in the handshake would limit the window for good
      }
    }
  }

  private static boolean tryToUnlock(Channel channel) {
    try {
      return channel.config().setOption(SO_BUF_LOCK, 0);
    } catch (ChannelException _) {
      return false; // the kernel is too old
    }
  }

  /// socket(7): Linux doubles the value, and locks the buffer.
  private static void setReceiveBytes(Channel channel, int bytes) {
    channel.config().setOption(ChannelOption.SO_RCVBUF, bytes / 2);
  }

  @Override
  public boolean canUnlock() {
    return canUnlock;
  }

  @Override
  public void setLocked(boolean locked) {
    if (canUnlock && locked != isLocked) {
      channel.config().setOption(SO_BUF_LOCK, locked ? SOCK_RCVBUF_LOCK : 0);
      isLocked = locked;
    }
  }

  @Override
  public int receiveBytes() {
    return channel.config().getOption(ChannelOption.SO_RCVBUF);
  }

  @Override
  public void setReceiveBytes(int bytes) {
    setReceiveBytes(channel, bytes);
    // The kernel has derived this limit from the former size, and would keep it.
    channel.config().setOption(TCP_WINDOW_CLAMP, bytes);
    isLocked = true;
  }

  @Override
  public int maxSettableBytes() {
    return maxSettableBytes;
  }

  @Override
  public long roundTripUs() {
    return TcpInfo.shortestRoundTripUs(channel);
  }
}
