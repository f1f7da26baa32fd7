package org.beaconrelay.server.rendezvous;

import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.SequencedMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.LongSupplier;
import org.beaconrelay.protocol.BridgeList;
import org.beaconrelay.protocol.InfoHash;

/// The bridges that work through a queue of brokers. Each of their links is paired at once, so none
/// waits. A list names them all the same, or a broker could not tell them from bridges that are
/// gone. Nothing is kept of an info_hash without a queue.
///
/// **Thread:** shard-confined.
final class BusyBridges {
  /// A bridge's link can take this long to get through an overloaded relay.
  static final long MEMORY_NS = 10_000_000_000L;

  private static final Comparator<InfoHash> ORDER =
      Comparator.comparingLong(InfoHash::word0)
          .thenComparingLong(InfoHash::word1)
          .thenComparingLong(InfoHash::word2)
          .thenComparingLong(InfoHash::word3);

  private final LongSupplier clockNs;

  /// When each tag has last served the queue, the latest last. A tree, because peers choose the
  /// keys.
  private final Map<InfoHash, SequencedMap<Integer, Long>> servedNs = new TreeMap<>(ORDER);

  BusyBridges(LongSupplier clockNs) {
    this.clockNs = clockNs;
  }

  void onServed(WaitingEntry bridge) {
    SequencedMap<Integer, Long> tags =
        servedNs.computeIfAbsent(bridge.infoHash(), _ -> new LinkedHashMap<>());
    tags.putLast(bridge.tag(), clockNs.getAsLong());
    if (tags.size() > BridgeList.MAX_TAGS) {
      tags.pollFirstEntry();
    }
  }

  void onQueueEnded(WaitingEntry broker) {
    servedNs.remove(broker.infoHash());
  }

  /// See [Rendezvous#collectTags].
  void collectTags(WaitingEntry link, Set<Integer> tags) {
    SequencedMap<Integer, Long> served = servedNs.get(link.infoHash());
    if (served != null) {
      long nowNs = clockNs.getAsLong();
      served.forEach(
          (tag, ns) -> {
            if (nowNs - ns < MEMORY_NS && tags.size() < BridgeList.MAX_TAGS) {
              tags.add(tag);
            }
          });
    }
  }
}
