package org.beaconrelay.perf.plan;

import java.util.List;
import java.util.Optional;
import org.beaconrelay.perf.results.Figure;
import org.beaconrelay.perf.results.MeasuredRun;

/// The 99th percentile of the latency of messages: how it grows with the load of a core. It is
/// exponential in the measured range, and not known beyond.
///
/// @param idleUs without load
/// @param growth natural logarithm of the factor for one busy core
/// @param measuredUpTo the highest share of busy time that was measured
record Latency(double idleUs, double growth, double measuredUpTo) {
  private record Point(double busyShare, double logarithm) {}

  /// @param runs messages wait for other loads, so only mixed ones count
  /// @return empty if too little was measured
  static Optional<Latency> of(List<MeasuredRun> runs) {
    List<Point> points =
        runs.stream()
            .filter(Latency::isMeasuredBy)
            .map(run -> new Point(busyShare(run), Math.log(measuredUs(run))))
            .toList();
    double most = points.stream().mapToDouble(Point::busyShare).max().orElse(0);
    double least = points.stream().mapToDouble(Point::busyShare).min().orElse(0);
    if (most == least) {
      return Optional.empty();
    }
    // The straight line with the least squares.
    double x = points.stream().mapToDouble(Point::busyShare).average().orElseThrow();
    double y = points.stream().mapToDouble(Point::logarithm).average().orElseThrow();
    double together = 0;
    double square = 0;
    for (Point point : points) {
      together += (point.busyShare() - x) * (point.logarithm() - y);
      square += (point.busyShare() - x) * (point.busyShare() - x);
    }
    double growth = Math.max(0, together / square);
    return Optional.of(new Latency(Math.exp(y - growth * x), growth, most));
  }

  static boolean isMeasuredBy(MeasuredRun run) {
    return Checks.isMixed(run) && run.figures().containsKey(Figure.P99_TYPICAL);
  }

  static double busyShare(MeasuredRun run) {
    double cores = Double.parseDouble(run.settings().getOrDefault("relay-cores", "1"));
    return run.figure(Figure.BUSY_CORES) / cores;
  }

  static double measuredUs(MeasuredRun run) {
    return run.figure(Figure.P99_TYPICAL);
  }

  /// @param busyShare busy cores divided by all
  double atUs(double busyShare) {
    return idleUs * Math.exp(growth * busyShare);
  }
}
