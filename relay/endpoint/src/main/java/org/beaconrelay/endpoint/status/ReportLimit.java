package org.beaconrelay.endpoint.status;

import java.time.Duration;
import java.util.function.LongSupplier;

/// Limits how often something is reported.
///
/// **Thread:** confined to one at a time.
final class ReportLimit {
  private static final long MINUTE_NS = Duration.ofMinutes(1).toNanos();

  private final long[] reportedNs;
  private final LongSupplier clockNs;
  private int reports;

  ReportLimit(int perMinute, LongSupplier clockNs) {
    this.reportedNs = new long[perMinute];
    this.clockNs = clockNs;
  }

  /// Returns whether there may be a report now. It counts then.
  boolean take() {
    long nowNs = clockNs.getAsLong();
    int oldest = reports % reportedNs.length;
    if (reports >= reportedNs.length && nowNs - reportedNs[oldest] < MINUTE_NS) {
      return false;
    }
    reportedNs[oldest] = nowNs;
    reports++;
    return true;
  }
}
