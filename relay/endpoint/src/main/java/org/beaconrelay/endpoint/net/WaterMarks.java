package org.beaconrelay.endpoint.net;

import java.util.concurrent.atomic.AtomicInteger;

/// How much a socket queues until its owner sets water marks. `beacon-tunnel/1` never does.
final class WaterMarks {
  /// What all connections together may keep for readers that stand still. The first ones get more
  /// than their part, so it can be exceeded, but not by much.
  private static final int TOTAL_BYTES = 24 << 20;

  /// With 64 KiB, a connection would stop and start reading for each read.
  private static final int MAX_BYTES = 192 << 10;

  private static final int MIN_BYTES = 16 << 10;
  private static final AtomicInteger OPEN = new AtomicInteger();

  private WaterMarks() {}

  /// Returns the high mark of a new socket.
  static int onOpen() {
    return Math.clamp(TOTAL_BYTES / OPEN.incrementAndGet(), MIN_BYTES, MAX_BYTES);
  }

  static void onClose() {
    OPEN.decrementAndGet();
  }
}
