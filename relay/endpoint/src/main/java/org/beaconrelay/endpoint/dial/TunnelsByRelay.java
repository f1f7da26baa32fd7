package org.beaconrelay.endpoint.dial;

import io.netty.channel.Channel;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.beaconrelay.endpoint.status.PeerStatus.Peer;

/// The open tunnels of a bridge. No question here takes longer with thousands of them.
///
/// **Thread:** any.
public final class TunnelsByRelay {
  /// Each tunnel of the sample is a series of a metric.
  static final int SAMPLE_SIZE = 16;

  private final SortedMap<Peer, Set<Channel>> tunnels =
      new TreeMap<>(Comparator.comparing(Peer::toString));

  /// @param tunnel counts until it is closed
  public void add(Channel tunnel) {
    Peer relay = Relays.of(tunnel);
    synchronized (this) {
      tunnels.computeIfAbsent(relay, _ -> new LinkedHashSet<>()).add(tunnel);
    }
    tunnel.closeFuture().addListener(_ -> remove(relay, tunnel));
  }

  private synchronized void remove(Peer relay, Channel tunnel) {
    Set<Channel> open = tunnels.get(relay);
    if (open != null && open.remove(tunnel) && open.isEmpty()) {
      tunnels.remove(relay);
    }
  }

  /// The number of tunnels through each relay.
  public synchronized SortedMap<Peer, Integer> counts() {
    SortedMap<Peer, Integer> counts = new TreeMap<>(tunnels.comparator());
    tunnels.forEach((relay, open) -> counts.put(relay, open.size()));
    return counts;
  }

  /// The oldest tunnels through each relay.
  public synchronized List<Channel> sample() {
    return tunnels.values().stream().flatMap(open -> open.stream().limit(SAMPLE_SIZE)).toList();
  }
}
