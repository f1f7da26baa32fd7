package org.beaconrelay.endpoint.tunnel;

import io.netty.channel.Channel;
import io.netty.channel.ChannelOutboundBuffer;

/// What was written to a channel, and the kernel has not taken yet.
///
/// **Thread:** the event loop of the channel.
final class Backlog {
  /// Each buffer also has objects on the heap, which is smaller than the direct memory.
  private static final long BUFFER_COST_BYTES = 512;

  private Backlog() {}

  static long bytes(Channel channel) {
    ChannelOutboundBuffer pending = channel.unsafe().outboundBuffer(); // null after a FIN
    return pending == null ? 0 : pending.totalPendingWriteBytes();
  }

  /// What it counts in a budget, so that many tiny buffers cannot fill the heap.
  static long costBytes(Channel channel) {
    ChannelOutboundBuffer pending = channel.unsafe().outboundBuffer();
    return pending == null ? 0 : bytes(channel) + pending.size() * BUFFER_COST_BYTES;
  }
}
