package org.beaconrelay.perf.plan;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.beaconrelay.perf.load.Scenario;

/// How long the pairs of a replica that has failed need to return at the others.
///
/// @param cause what takes longest
record Recovery(double pairs, double seconds, String cause) {
  /// A waiting link that was used is replaced after so many round trips (decision 28).
  private static final int ROUND_TRIPS = 4;

  /// @param announceRate of each address at each replica
  /// @return empty if there are no pairs, or pairings were not measured
  static Optional<Recovery> of(CapacityPlan plan, int announceRate, Duration roundTrip) {
    int left = plan.replicas();
    Workload workload = plan.workload();
    double lostShare = Math.min(1, (1 + workload.crossing(left + 1)) / (left + 1));
    double pairs = lostShare * workload.total(left).of(Scenario.Kind.IDLE);
    Optional<Cost> pairing = plan.costs().of(Scenario.Kind.PAIRING);
    if (pairs == 0 || pairing.isEmpty()) {
      return Optional.empty();
    }
    double cpuS = pairs * pairing.get().each(pairing.get().measuredUpTo());
    double freeCores = left * (plan.node().cores() - plan.busyCores(left));
    List<Recovery> limits = new ArrayList<>();
    limits.add(new Recovery(pairs, cpuS / freeCores, "the CPU time for their handshakes"));
    Fleet fleet = workload.fleet();
    if (fleet.tunnels() > 0) {
      limits.add(
          new Recovery(
              pairs,
              lostShare * fleet.tunnelsOfAddress() / left / announceRate,
              "--announce-rate-per-address"));
      double turns = fleet.turnsFor(lostShare * fleet.tunnels() / left);
      limits.add(
          new Recovery(
              pairs,
              turns * ROUND_TRIPS * roundTrip.toNanos() / 1e9,
              "the round trip to the bridges"));
    }
    return limits.stream().max(Comparator.comparingDouble(Recovery::seconds));
  }
}
