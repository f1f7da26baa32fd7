package org.beaconrelay.endpoint.net;

import io.netty.channel.Channel;
import io.netty.channel.unix.RawUnixChannelOption;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/// `struct tcp_info`, with fields that Netty does not read. The last ones exist since Linux 4.6,
/// and are 0 on a kernel without them.
final class TcpInfo {
  // Offsets in linux/tcp.h.
  private static final int NOTSENT_BYTES = 144;
  private static final int MIN_RTT = 148;

  /// IPPROTO_TCP and TCP_INFO of tcp(7).
  private static final RawUnixChannelOption TCP_INFO =
      new RawUnixChannelOption("TCP_INFO", 6, 11, MIN_RTT + Integer.BYTES);

  private TcpInfo() {}

  static ByteBuffer of(Channel channel) {
    return channel.config().getOption(TCP_INFO).order(ByteOrder.nativeOrder());
  }

  static long unsentBytes(Channel channel) {
    return read(channel, NOTSENT_BYTES);
  }

  /// The largest 32-bit number until one was measured.
  static long shortestRoundTripUs(Channel channel) {
    return read(channel, MIN_RTT);
  }

  private static long read(Channel channel, int offset) {
    return Integer.toUnsignedLong(of(channel).getInt(offset));
  }
}
