package org.beaconrelay.app.admin.api;

import java.util.List;
import java.util.Optional;
import org.beaconrelay.base.text.JsonRecords.Inline;
import org.jspecify.annotations.Nullable;

/// `/traffic` of a bridge or broker: the traffic of the last second. A part is null only if a
/// process of another version has sent none.
///
/// @param brokers only at a bridge
public record EndpointTrafficJson(
    String role, @Nullable Load load, @Nullable Services services, Optional<Brokers> brokers) {
  /// @param waitingForRoom null at a bridge, whose callers wait at their brokers
  public record Load(
      long cpuPercent,
      int eventLoops,
      int busiestLoopPercent,
      int connections,
      int connectionLimit,
      @Nullable Integer waitingForRoom,
      long bufferBytes,
      long bufferLimitBytes) {}

  public record Services(List<Service> rows, @Nullable Rest rest) {}

  public record Brokers(List<Broker> rows, @Nullable Rest rest) {}

  /// The row of one service. Each `Us` field is the mean of the last second, or null without a
  /// sample.
  ///
  /// @param oldestWaitMs null if no caller waits
  /// @param connect only at a bridge
  public record Service(
      String name,
      Rates rates,
      int waiting,
      @Nullable Long oldestWaitMs,
      @Nullable Long firstByteUs,
      @Nullable Connect connect) {}

  public record Connect(@Nullable Long connectUs) implements Inline {}

  public record Broker(String name, Rates rates, int tunnels, @Nullable Long roundTripMs) {}

  /// The sum of the rows that are not shown. It includes brokers that the bridge has since
  /// forgotten.
  public record Rest(int count, Rates rates) {}

  public record Rates(
      long bytesToServicePerSecond,
      long bytesFromServicePerSecond,
      int open,
      long openedPerSecond,
      long refusedPerSecond)
      implements Inline {}
}
