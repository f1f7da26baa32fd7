package org.beaconrelay.perf.plan;

import java.util.Map;
import java.util.Objects;
import org.beaconrelay.app.options.BridgeOptions;
import org.beaconrelay.endpoint.bridge.plan.LinkPool;
import org.beaconrelay.endpoint.broker.plan.KnownBridges;
import org.beaconrelay.endpoint.machine.Timeouts;
import org.beaconrelay.perf.load.Scenario.Kind;
import org.beaconrelay.protocol.BridgeList;

/// Endpoints and their traffic, as a planner knows them. What each needs at a relay is in
/// docs/capacity.md.
///
/// @param clusters each reaches the relay from one address
/// @param pods those with a broker, in each cluster
/// @param bridges each has an address of its own
/// @param requestBytes request and answer together
record Fleet(int clusters, int pods, int bridges, double requestsPerSecond, double requestBytes) {
  static final Fleet NONE = new Fleet(0, 0, 0, 0, 0);

  /// The tunnels from one broker to one bridge. With several replicas, it keeps two.
  private static final int TUNNELS = 2;

  /// Of a request on a new connection: its opening with the request, the answer, and an end and a
  /// confirmation each way.
  private static final int MESSAGES_PER_REQUEST = 6;

  /// A PING and its answer.
  private static final double KEEPALIVES_PER_SECOND = 2e3 / Timeouts.KEEPALIVE_MS;

  private static final int POOL = Objects.requireNonNull(BridgeOptions.POOL.defaultValue());

  long brokers() {
    return (long) clusters * pods;
  }

  /// Each broker picks some at random from the list of a relay.
  private long usedBridges() {
    return Math.min(Math.min(bridges, BridgeList.MAX_TAGS), brokers() * KnownBridges.MAX_USED);
  }

  private int tunnelsOfBroker() {
    return TUNNELS * Math.min(bridges, KnownBridges.MAX_USED);
  }

  double tunnels() {
    return (double) brokers() * tunnelsOfBroker();
  }

  /// The tunnels of one bridge when another has failed, and its brokers have chosen others.
  double tunnelsOfBridge() {
    long left = Math.max(1, Math.min(bridges - 1, BridgeList.MAX_TAGS));
    return (double) brokers() * TUNNELS * Math.min(left, KnownBridges.MAX_USED) / left;
  }

  /// The links of all bridges that wait at one replica.
  double waitingLinks() {
    return (double) bridges * POOL;
  }

  /// How often the bridges have to replace their links at one replica, to get so many tunnels
  /// there. While brokers queue, a pool doubles each time, up to its maximum.
  int turnsFor(double tunnels) {
    double left = tunnels / usedBridges();
    int turns = 0;
    for (int pool = POOL; pool < LinkPool.CONCURRENT_DIALS && left > 0; pool *= 2) {
      left -= pool;
      turns++;
    }
    return turns + (int) Math.ceil(Math.max(0, left) / LinkPool.CONCURRENT_DIALS);
  }

  /// The links per second with which all brokers ask one replica for the bridges. A broker asks
  /// only while callers come.
  private double listsPerSecond() {
    return Math.min(requestsPerSecond, brokers() * 1e3 / Timeouts.LIST_MS);
  }

  /// What it asks of all replicas together.
  Demand demand(int replicas) {
    return new Demand(
        Map.of(
            Kind.IDLE,
            tunnels(),
            Kind.WAITING,
            waitingLinks(),
            Kind.PAIRING,
            replicas * listsPerSecond() / 2, // a pairing has two links
            Kind.MESSAGES,
            MESSAGES_PER_REQUEST * requestsPerSecond + KEEPALIVES_PER_SECOND * tunnels(),
            Kind.BULK,
            requestsPerSecond * requestBytes * Byte.SIZE / 1e9));
  }

  /// The tunnels of one cluster, at all replicas together. They count only for its address.
  double tunnelsOfAddress() {
    return (double) pods * tunnelsOfBroker();
  }

  /// What `--max-links-per-address` has to allow, for a cluster and for the full pool of a bridge.
  double linksOfAddress(int replicas) {
    return Math.max(tunnelsOfAddress() / replicas, LinkPool.CONCURRENT_DIALS);
  }

  /// What `--announce-rate-per-address` has to allow while nothing fails.
  double announcesOfAddress() {
    return listsPerSecond() / clusters;
  }
}
