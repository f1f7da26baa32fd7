package org.beaconrelay.perf.plan;

import java.util.Map;
import org.beaconrelay.endpoint.broker.plan.KnownBridges;
import org.beaconrelay.endpoint.machine.Timeouts;
import org.beaconrelay.protocol.BridgeList;

/// Endpoints and their traffic, as a planner knows them. What each needs is in docs/capacity.md.
///
/// @param clusters each reaches the relay from one address
/// @param pods those with a broker, in each cluster
/// @param invitations the records in the list of brokers
/// @param podsOfInvitation the pods that a bridge counts as one broker
/// @param connections that each pod keeps open
/// @param requestBytes request and answer together
record Fleet(
    int clusters,
    double pods,
    double invitations,
    double podsOfInvitation,
    int bridges,
    double connections,
    double requestsPerSecond,
    double requestBytes) {
  static final Fleet NONE = new Fleet(0, 0, 0, 0, 0, 0, 0, 0);

  /// Of a request on a new connection: its opening with the request, the answer, and an end and a
  /// confirmation each way.
  static final int MESSAGES_PER_REQUEST = 6;

  /// Up to so many brokers of a small bridge, each sends a PING more often (decision 47).
  private static final int QUICK_BROKERS = 256;

  /// Up to so many, it has no spread: each asks all replicas for the bridges, and more often.
  private static final int FEW_BROKERS = 32;

  /// A fleet grows by pods or by clusters. Each figure takes what is worse for it.
  Fleet times(double factor) {
    return new Fleet(
        clusters,
        factor * pods,
        factor * invitations,
        podsOfInvitation > 1 ? factor * podsOfInvitation : podsOfInvitation,
        bridges,
        connections,
        factor * requestsPerSecond,
        requestBytes);
  }

  Fleet withBridges(int count) {
    return new Fleet(
        clusters,
        pods,
        invitations,
        podsOfInvitation,
        count,
        connections,
        requestsPerSecond,
        requestBytes);
  }

  double brokers() {
    return clusters * pods;
  }

  /// The bridges that brokers use while one has failed. A relay lists only some.
  int bridgesLeft() {
    return Math.clamp(bridges - 1, 1, BridgeList.MAX_TAGS);
  }

  /// Those of them that share the callers. A few brokers do not use all.
  double busyBridges() {
    return Math.min(bridgesLeft(), Math.max(1, brokers()) * KnownBridges.MAX_USED);
  }

  /// The bridges to which each broker has tunnels.
  int bridgesOfBroker() {
    return Math.min(bridges, KnownBridges.MAX_USED);
  }

  /// The share of all brokers that have tunnels to one bridge, while another has failed.
  double shareOfBridge() {
    return (double) Math.min(bridgesLeft(), KnownBridges.MAX_USED) / bridgesLeft();
  }

  /// The tunnels that the callers of a broker wait for when it has lost all. Each open connection
  /// needs its own bridge.
  double neededTunnelsOfBroker() {
    return Math.clamp(connections, 1, Math.min(bridgesLeft(), KnownBridges.MAX_USED));
  }

  double gbitPerSecond() {
    return requestsPerSecond * requestBytes * Byte.SIZE / 1e9;
  }

  /// The PINGs of one tunnel of each broker. A larger fleet counts with no fewer than a smaller
  /// one.
  double pingsPerSecond() {
    return Math.max(
        Math.min(brokers(), QUICK_BROKERS) * 1e3 / Timeouts.KEEPALIVE_MS,
        brokers() * 1e3 / Timeouts.FLEET_KEEPALIVE_MS);
  }

  /// The links with which brokers ask for the bridges. A broker asks only while callers come.
  private double listsPerSecond(int replicas) {
    return Math.max(
        replicas
            * Math.min(
                requestsPerSecond, Math.min(brokers(), FEW_BROKERS) * 1e3 / Timeouts.LIST_MS),
        Math.min(requestsPerSecond, brokers() * 1e3 / Timeouts.MAX_SPREAD_MS));
  }

  /// What it asks of all replicas together.
  ///
  /// @param tunnels from each broker to each of its bridges
  /// @param pool the `--pool` of each bridge
  Demand demand(int replicas, int tunnels, int pool) {
    int ofBroker = tunnels * bridgesOfBroker();
    return new Demand(
        Map.of(
            Work.PAIRINGS,
            listsPerSecond(replicas) / 2, // a pairing has two links
            Work.MESSAGES,
            MESSAGES_PER_REQUEST * requestsPerSecond + 2 * pingsPerSecond() * ofBroker,
            Work.BULK,
            gbitPerSecond()),
        brokers() * ofBroker,
        (double) bridges * pool);
  }
}
