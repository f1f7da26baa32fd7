package org.beaconrelay.perf.plan;

/// The multiple of the planned load at which something runs out.
///
/// @param usage at the planned load
/// @param factor at most [#MAX_FACTOR]
/// @param withHeadroom at the multiple of the load that the headroom is for
/// @param growth the amount that each further multiple of the load adds to the need, on average up
///   to `factor`
record Ceiling(Usage usage, double factor, Usage withHeadroom, double growth) {
  /// No estimate holds that far, so the search ends here.
  static final double MAX_FACTOR = 1_000;

  /// A lower ceiling is no multiple of the load at all.
  static final double MIN_FACTOR = 1e-9;

  /// Whether it is too far away to be worth reading.
  boolean isRemote() {
    return factor >= MAX_FACTOR;
  }

  /// The part of the need that does not grow with the load, such as full buffers.
  double fixed() {
    return Math.max(0, usage.needed() - growth);
  }

  boolean isEnough() {
    return withHeadroom.fits();
  }
}
