package org.beaconrelay.endpoint.net;

import static org.beaconrelay.endpoint.net.Descriptor.IPPROTO_TCP;
import static org.beaconrelay.endpoint.net.Descriptor.SOL_SOCKET;

/// The options of the TCP connections of an endpoint. Keepalive and [SilenceCheck] find dead peers.
final class TcpOptions {
  static final long LINK_SILENCE_MS = 60_000;

  /// The kernel doubles the time between its attempts. After a pause of 45 s, the first one that
  /// gets through can come 160 s after the last answer.
  static final long LOCAL_SILENCE_MS = 180_000;

  static final int LINK_PROBES = 3;

  /// Unlike a link, the connection of a caller or service cannot be replaced. It must outlast a
  /// pause of 45 s, so its first and last probe are further apart than that.
  static final int LOCAL_PROBES = 6;

  // socket(7) and tcp(7)
  static final int SO_KEEPALIVE = 9;
  static final int TCP_NODELAY = 1;
  static final int TCP_KEEPIDLE = 4;
  static final int TCP_KEEPINTVL = 5;
  static final int TCP_KEEPCNT = 6;
  static final int TCP_QUICKACK = 12;

  private TcpOptions() {}

  static void apply(Descriptor tcp, int probes) {
    tcp.set(IPPROTO_TCP, TCP_NODELAY, 1);
    tcp.set(IPPROTO_TCP, TCP_KEEPCNT, probes);
    probe(tcp, false);
    tcp.set(SOL_SOCKET, SO_KEEPALIVE, 1);
  }

  /// @param often whether a link notices a dead peer within ten seconds, and not within a minute
  static void probe(Descriptor tcp, boolean often) {
    tcp.set(IPPROTO_TCP, TCP_KEEPIDLE, often ? 4 : 30);
    tcp.set(IPPROTO_TCP, TCP_KEEPINTVL, often ? 2 : 10);
  }
}
