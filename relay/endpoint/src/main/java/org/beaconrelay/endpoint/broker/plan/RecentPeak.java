package org.beaconrelay.endpoint.broker.plan;

import java.util.Arrays;

/// The highest value of the last 60 intervals.
///
/// **Thread:** confined to one at a time.
final class RecentPeak {
  private final int[] peaks = new int[60];
  private int current;

  void record(int value) {
    peaks[current] = Math.max(peaks[current], value);
  }

  /// Begins a new interval.
  ///
  /// @param value at its start
  void next(int value) {
    current = (current + 1) % peaks.length;
    peaks[current] = value;
  }

  int highest() {
    return Arrays.stream(peaks).max().orElse(0);
  }
}
