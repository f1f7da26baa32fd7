package org.beaconrelay.perf.plan;

/// The multiple of the planned load at which something runs out.
///
/// @param usage at the planned load
/// @param factor at most [#MAX_FACTOR]
/// @param withHeadroom at the multiple of the load that the headroom is for
record Ceiling(Usage usage, double factor, Usage withHeadroom) {
  /// No estimate holds that far, so the search ends here.
  static final double MAX_FACTOR = 1_000;

  /// Whether it is too far away to be worth reading.
  boolean isRemote() {
    return factor >= MAX_FACTOR;
  }

  boolean isEnough() {
    return withHeadroom.fits();
  }
}
