package org.beaconrelay.perf.plan;

import java.util.Map;
import java.util.OptionalDouble;

/// The load that is planned for.
///
/// @param given the load that the user has named in the terms of a relay. It passes the endpoints
///   too
/// @param crossingShare the share of pairs whose ends are at different replicas; empty if each end
///   comes to a random one
/// @param pool the `--pool` of each bridge
/// @param roundTripS between an endpoint and a relay
/// @param recoveryS how long callers may wait when all tunnels are lost
record Workload(
    Demand given,
    Fleet fleet,
    OptionalDouble crossingShare,
    int pool,
    double roundTripS,
    double recoveryS) {
  /// A request needs its connection for so many round trips between an endpoint and a relay: to the
  /// other end and back for the answer, and again for the close.
  private static final int ROUND_TRIPS_PER_REQUEST = 4;

  Workload times(double factor) {
    return new Workload(
        given.times(factor), fleet.times(factor), crossingShare, pool, roundTripS, recoveryS);
  }

  Workload withBridges(int count) {
    return withFleet(fleet.withBridges(count));
  }

  Workload withFleet(Fleet other) {
    return new Workload(given, other, crossingShare, pool, roundTripS, recoveryS);
  }

  Workload withCrossing(OptionalDouble share) {
    return new Workload(given, fleet, share, pool, roundTripS, recoveryS);
  }

  /// The traffic of all bridges together, which equals the traffic of all brokers.
  Demand ofEndpoints() {
    return new Demand(
        Map.of(
            Work.BRIDGE_TUNNELS, given.of(Work.PAIRINGS),
            Work.BRIDGE_REQUESTS,
                fleet.requestsPerSecond() + given.of(Work.MESSAGES) / Fleet.MESSAGES_PER_REQUEST,
            Work.BRIDGE_BULK, fleet.gbitPerSecond() + given.of(Work.BULK)));
  }

  /// The connections that pods keep open, and the connections of the requests that are under way.
  double connections() {
    double underWay = fleet.requestsPerSecond() * ROUND_TRIPS_PER_REQUEST * roundTripS;
    return fleet.brokers() * fleet.connections() + underWay;
  }

  boolean hasFleet() {
    return fleet.brokers() > 0;
  }

  /// Whether endpoints know the address of each replica, and not only a load balancer's.
  boolean isDirect() {
    return crossingShare.orElse(1) == 0;
  }

  /// The tunnels from a broker to each of its bridges. A second one needs a second address.
  int tunnels(Replicas replicas) {
    return isDirect() && replicas.deployed() > 1 ? 2 : 1;
  }

  /// The load that all replicas carry together, without second hops.
  Demand total(Replicas replicas) {
    return given.plus(fleet.demand(tunnels(replicas), pool));
  }

  double crossing(int replicas) {
    return replicas == 1 ? 0 : crossingShare.orElse(1 - 1.0 / replicas);
  }

  /// The load of a replica while another has failed. A bridge waits at all replicas. A pair that
  /// crosses costs both of its replicas the same, but each does only one of its two handshakes.
  Demand perReplica(Replicas replicas) {
    int left = replicas.left();
    double hops = 1 + crossing(left);
    Demand total = total(replicas);
    return new Demand(
        total.parts((work, amount) -> (work == Work.PAIRINGS ? amount : amount * hops) / left),
        total.pairs() * hops / left,
        total.waitingLinks());
  }
}
