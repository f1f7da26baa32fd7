package org.beaconrelay.perf.plan;

import java.util.OptionalDouble;

/// The load that is planned for.
///
/// @param given what was named in the terms of a relay
/// @param crossingShare the share of pairs whose ends are at different replicas; empty if each end
///   comes to a random one
record Workload(Demand given, Fleet fleet, OptionalDouble crossingShare) {
  /// What all replicas carry together, without second hops.
  Demand total(int replicas) {
    return given.plus(fleet.demand(replicas));
  }

  double crossing(int replicas) {
    return replicas == 1 ? 0 : crossingShare.orElse(1 - 1.0 / replicas);
  }

  /// A bridge waits at all replicas. A pair that crosses costs both of its replicas the same, but
  /// each does only one of its two handshakes.
  Demand perReplica(int replicas) {
    return total(replicas)
        .with(
            (kind, amount) ->
                switch (kind) {
                  case WAITING -> amount;
                  case PAIRING -> amount / replicas;
                  default -> amount * (1 + crossing(replicas)) / replicas;
                });
  }
}
