package org.beaconrelay.perf.plan;

import java.util.Map;
import org.beaconrelay.machines.Timeouts;
import org.beaconrelay.machines.broker.KnownBridges;
import org.beaconrelay.protocol.BridgeList;

/// Endpoints and their traffic, as a planner knows them. docs/capacity.md lists the needs of each.
///
/// @param clusters each reaches the relay from one address
/// @param pods the pods with a broker, in each cluster
/// @param invitations the records in the list of brokers
/// @param podsOfInvitation the pods that a bridge counts as one broker
/// @param connections that each pod keeps open
/// @param requestBytes request and answer together
/// @param reusesPorts whether the port of a closed connection is free again at once
record Fleet(
    int clusters,
    double pods,
    double invitations,
    double podsOfInvitation,
    int bridges,
    double connections,
    double requestsPerSecond,
    double requestBytes,
    boolean reusesPorts) {
  static final Fleet NONE = new Fleet(0, 0, 0, 0, 0, 0, 0, 0, false);

  /// Of a request on a new connection: its opening with the request, the answer, and an end and a
  /// confirmation each way.
  static final int MESSAGES_PER_REQUEST = 6;

  /// How long Linux keeps the port of a closed connection.
  private static final int TIME_WAIT_S = 60;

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
        requestBytes,
        reusesPorts);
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
        requestBytes,
        reusesPorts);
  }

  /// The same callers behind so many brokers in each cluster, which share an invitation.
  Fleet withSharedBrokers(int count) {
    return new Fleet(
        clusters,
        count,
        clusters,
        count,
        bridges,
        connections * pods / count,
        requestsPerSecond,
        requestBytes,
        reusesPorts);
  }

  double brokers() {
    return clusters * pods;
  }

  /// The bridges that brokers use while one has failed. A relay lists only some.
  int bridgesLeft() {
    return Math.clamp(bridges - 1, 1, BridgeList.MAX_TAGS);
  }

  /// The bridges that share the callers. A few brokers do not use all.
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

  int portHeldS() {
    return reusesPorts ? 0 : TIME_WAIT_S;
  }

  /// The PINGs of one tunnel of each broker. A bridge that has measured a long spread slows down
  /// these and the lists (decision 47). A fast one does not, so the plan does not count on it.
  double pingsPerSecond() {
    return brokers() * 1e3 / Timeouts.KEEPALIVE_MS;
  }

  /// The links with which brokers ask for the bridges. A broker asks only while callers come.
  private double listsPerSecond() {
    return Math.min(requestsPerSecond, brokers() * 1e3 / Timeouts.LIST_MS);
  }

  /// The fleet's load on all replicas together.
  ///
  /// @param tunnels from each broker to each of its bridges
  /// @param pool the `--pool` of each bridge
  Demand demand(int tunnels, int pool) {
    int ofBroker = tunnels * bridgesOfBroker();
    return new Demand(
        Map.of(
            Work.PAIRINGS,
            listsPerSecond() / 2, // a pairing has two links
            Work.MESSAGES,
            MESSAGES_PER_REQUEST * requestsPerSecond + 2 * pingsPerSecond() * ofBroker,
            Work.BULK,
            gbitPerSecond()),
        brokers() * ofBroker,
        (double) bridges * pool);
  }
}
