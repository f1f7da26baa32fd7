package org.beaconrelay.endpoint.simulation;

/// One direction of a network path, which several connections can share.
final class Line {
  private final long delayUs;
  private final long bytesPerS;
  private long busyUntilUs;

  Line(long delayUs, long bytesPerS) {
    this.delayUs = delayUs;
    this.bytesPerS = bytesPerS;
  }

  static Line loopback() {
    return new Line(20, 2_000_000_000);
  }

  long delayUs() {
    return delayUs;
  }

  /// What congestion control lets one connection have on the way.
  long windowBytes() {
    return 2 * delayUs * bytesPerS / 1_000_000 + (1 << 15);
  }

  /// Returns when these bytes arrive.
  long send(long nowUs, int bytes) {
    busyUntilUs = Math.max(busyUntilUs, nowUs) + bytes * 1_000_000L / bytesPerS;
    return busyUntilUs + delayUs;
  }

  /// Nothing gets through until then, but nothing is lost: TCP sends it again.
  void stallUntil(long us) {
    busyUntilUs = Math.max(busyUntilUs, us);
  }
}
