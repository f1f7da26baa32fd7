package org.beaconrelay.endpoint.status;

import java.util.List;

/// The open connections of a bridge or broker.
///
/// @param total how many there are, also beyond the limit of `rows`
/// @param rows those with the most bytes, in that order
public record OpenConnections(int total, List<Row> rows) {
  /// @param broker see [Traffic.BrokerRow#name]; empty at a broker
  /// @param waitedMs see [Traffic.Waits]; [Traffic#NO_TIME] if the caller does not wait
  /// @param localPort of this process's socket to the service or caller; 0 for a Unix socket
  /// @param remotePort of the other end of that socket; 0 for a Unix socket
  public record Row(
      String broker,
      String service,
      long ageMs,
      long toServiceBytes,
      long fromServiceBytes,
      long waitedMs,
      int localPort,
      int remotePort) {}
}
