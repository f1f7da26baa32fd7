package org.beaconrelay.endpoint.tunnel;

import io.netty.channel.Channel;
import io.netty.channel.ChannelException;
import io.netty.channel.ChannelOutboundBuffer;
import io.netty.channel.unix.DomainSocketChannel;
import io.netty.channel.unix.RawUnixChannelOption;
import io.netty.channel.unix.UnixChannel;
import java.nio.ByteOrder;

/// What was written to a channel, and has not reached the other end yet.
///
/// **Thread:** the event loop of the channel.
final class Backlog {
  /// Each buffer also has objects on the heap, which is smaller than the direct memory.
  private static final long BUFFER_COST_BYTES = 512;

  /// SOL_SOCKET and SO_MEMINFO, with the first six values of sock_diag(7).
  private static final RawUnixChannelOption SO_MEMINFO =
      new RawUnixChannelOption("SO_MEMINFO", 1, 55, 6 * Integer.BYTES);

  private static final int WMEM_ALLOC = 2;
  private static final int WMEM_QUEUED = 5;

  private Backlog() {}

  /// What the kernel has not taken yet.
  static long bytes(Channel channel) {
    ChannelOutboundBuffer pending = channel.unsafe().outboundBuffer(); // null after a FIN
    return pending == null ? 0 : pending.totalPendingWriteBytes();
  }

  /// What it counts in a budget, so that many tiny buffers cannot fill the heap.
  static long costBytes(Channel channel) {
    ChannelOutboundBuffer pending = channel.unsafe().outboundBuffer();
    return pending == null ? 0 : bytes(channel) + pending.size() * BUFFER_COST_BYTES;
  }

  /// The memory of the kernel's send queue. It shows the progress of a slow reader long before the
  /// socket is writable again.
  static int kernelBytes(Channel channel) {
    if (!(channel instanceof UnixChannel) || !channel.isOpen()) {
      return 0;
    }
    int index = channel instanceof DomainSocketChannel ? WMEM_ALLOC : WMEM_QUEUED;
    try {
      return channel
          .config()
          .getOption(SO_MEMINFO)
          .order(ByteOrder.nativeOrder())
          .getInt(index * Integer.BYTES);
    } catch (ChannelException _) {
      return 0; // a sandbox can lack the option; then only writes count as progress
    }
  }
}
