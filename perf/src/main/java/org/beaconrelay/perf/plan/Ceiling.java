package org.beaconrelay.perf.plan;

/// The multiple of the planned load at which something runs out.
///
/// @param usage at the planned load
/// @param factor at most [#MAX_FACTOR]
/// @param isEnough whether the planned load leaves the headroom free
record Ceiling(Usage usage, double factor, boolean isEnough) {
  /// No estimate holds that far, so the search ends here.
  static final double MAX_FACTOR = 1_000;
}
