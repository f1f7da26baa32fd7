package org.beaconrelay.machines;

import java.util.IntSummaryStatistics;
import java.util.stream.IntStream;

/// The part of a common `--max-connections` that stays free, so that no service keeps another out.
/// The service with the most connections leaves a twentieth of the limit to those with fewer, and
/// the last place is for a service that has none. An only service can use all places.
public final class ServiceReserve {
  /// Half of what a broker leaves to other brokers, so that those can still reach its service.
  private static final int DIVISOR = 20;

  private ServiceReserve() {}

  /// The number of places, at least 1.
  public static int of(int limit) {
    return Math.max(1, limit / DIVISOR);
  }

  /// Whether a service may have one more connection.
  ///
  /// @param open the connections to all services
  /// @param own the connections to this service
  /// @param ofEach the connections to each service that callers can ask for; read only near the
  ///   limit
  public static boolean hasRoom(int limit, int open, int own, IntStream ofEach) {
    int free = limit - open;
    if (free > of(limit) || free <= 0) {
      return free > 0;
    }
    IntSummaryStatistics all = ofEach.summaryStatistics();
    return own <= all.getMin() || (own < all.getMax() && (free > 1 || all.getMin() > 0));
  }

  /// The end of each warning at a common limit.
  ///
  /// @param largest the service with the most connections; empty for the default service
  public static String advice(String largest) {
    return (largest.isEmpty() ? "The default service" : "The service \"" + largest + "\"")
        + " has the most. Raise --max-connections if you need more";
  }
}
