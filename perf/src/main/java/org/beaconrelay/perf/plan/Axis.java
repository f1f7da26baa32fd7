package org.beaconrelay.perf.plan;

import java.util.stream.DoubleStream;

/// An axis from 0 with round ticks: 1, 2 or 5 times a power of ten apart.
///
/// @param ticks without that at 0
record Axis(double step, int ticks) {
  private static final int MAX_TICKS = 6;

  /// @param highest the largest value that it has to show
  static Axis upTo(double highest) {
    double end = highest > 0 ? highest : 1;
    double power = Math.pow(10, Math.floor(Math.log10(end / MAX_TICKS)));
    double step =
        DoubleStream.of(1, 2, 5, 10)
            .map(factor -> factor * power)
            .filter(each -> each * MAX_TICKS >= end)
            .findFirst()
            .orElseThrow();
    return new Axis(step, (int) Math.ceil(end / step));
  }

  double end() {
    return step * ticks;
  }
}
