package org.beaconrelay.endpoint.net;

import io.netty.channel.Channel;
import io.netty.channel.ChannelOption;
import io.netty.channel.WriteBufferWaterMark;
import io.netty.channel.epoll.EpollChannelOption;
import io.netty.channel.epoll.EpollSocketChannel;
import java.util.concurrent.atomic.AtomicInteger;

/// The options of all connections of an endpoint. Keepalive and [SilenceHandler] find dead peers.
/// Half-closing is left to the handlers. A failed write does not close a connection, which may
/// still have data to read.
public final class TcpOptions {
  private static final int KEEPALIVE_IDLE_S = 30;
  private static final int KEEPALIVE_INTERVAL_S = 10;
  private static final int LINK_PROBES = 3;
  private static final long LINK_SILENCE_MS = 60_000;

  /// Unlike a link, the connection of a caller or service cannot be replaced. It must outlast a
  /// pause of 45 s, so its first and last probe are further apart than that.
  private static final int LOCAL_PROBES = 6;

  /// The kernel doubles the time between its attempts. After such a pause, the first one that gets
  /// through can come 160 s after the last answer.
  private static final long LOCAL_SILENCE_MS = 180_000;

  /// What all connections together may keep for readers that stand still. The first ones get more
  /// than their part, so it can be exceeded, but not by much.
  private static final int SEND_BUFFERS_BYTES = 24 << 20;

  /// With Netty's default of 64 KiB, a connection would stop and start reading for each read.
  private static final int MAX_SEND_BUFFER_BYTES = 192 << 10;

  private static final int MIN_SEND_BUFFER_BYTES = 16 << 10;

  private static final AtomicInteger OPEN = new AtomicInteger();

  private TcpOptions() {}

  public static void applyToLink(Channel channel) {
    apply(channel, LINK_PROBES, LINK_SILENCE_MS);
  }

  /// For the connection of a caller, or to a service.
  public static void applyToLocal(Channel channel) {
    apply(channel, LOCAL_PROBES, LOCAL_SILENCE_MS);
  }

  private static void apply(Channel channel, int probes, long silenceMs) {
    channel.config().setAllocator(Buffers.ALLOCATOR);
    channel.config().setOption(ChannelOption.ALLOW_HALF_CLOSURE, true);
    channel.config().setOption(ChannelOption.AUTO_CLOSE, false);
    channel.config().setOption(ChannelOption.WRITE_BUFFER_WATER_MARK, newSendBuffer(channel));
    if (channel instanceof EpollSocketChannel) { // not a Unix domain socket
      channel.config().setOption(ChannelOption.TCP_NODELAY, true);
      channel.config().setOption(ChannelOption.SO_KEEPALIVE, true);
      channel.config().setOption(EpollChannelOption.TCP_KEEPCNT, probes);
      probe(channel);
      channel.pipeline().addFirst(new SilenceHandler(silenceMs));
    }
  }

  /// A link notices a dead peer within a minute.
  public static void probe(Channel channel) {
    probe(channel, KEEPALIVE_IDLE_S, KEEPALIVE_INTERVAL_S);
  }

  /// A link notices a dead peer within ten seconds.
  public static void probeOften(Channel channel) {
    probe(channel, 4, 2);
  }

  private static void probe(Channel channel, int idleS, int intervalS) {
    channel.config().setOption(EpollChannelOption.TCP_KEEPIDLE, idleS);
    channel.config().setOption(EpollChannelOption.TCP_KEEPINTVL, intervalS);
  }

  private static WriteBufferWaterMark newSendBuffer(Channel channel) {
    channel.closeFuture().addListener(_ -> OPEN.decrementAndGet());
    int part = SEND_BUFFERS_BYTES / OPEN.incrementAndGet();
    int bytes = Math.clamp(part, MIN_SEND_BUFFER_BYTES, MAX_SEND_BUFFER_BYTES);
    return new WriteBufferWaterMark(bytes / 3, bytes);
  }
}
