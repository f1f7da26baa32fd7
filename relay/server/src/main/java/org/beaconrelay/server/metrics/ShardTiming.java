package org.beaconrelay.server.metrics;

/// The durations that a shard measures, none of them in the data plane.
public enum ShardTiming {
  /// From accept to the whole ANNOUNCE, outer TLS and proof included.
  HANDSHAKE(Bounds.SHORT),
  /// From WAITING to PAIRED, for paired links only.
  WAIT(Bounds.LONG),
  /// From the whole ANNOUNCE of the second link until PAIRED was sent to both.
  PAIRING(Bounds.SHORT),
  /// From the match of a broker here with a bridge at another replica until PAIRED was sent.
  HOP(Bounds.SHORT),
  /// The delay of an action that was submitted to an event loop.
  LOOP_DELAY(Bounds.SHORT);

  private static final class Bounds {
    private static final long US = 1_000;
    private static final long MS = 1_000 * US;
    private static final long S = 1_000 * MS;

    static final long[] SHORT = {
      100 * US, 250 * US, 500 * US, MS, 2500 * US, 5 * MS, 10 * MS, 25 * MS, 50 * MS, 100 * MS,
      250 * MS, 500 * MS, S, 2500 * MS, 5 * S, 10 * S
    };

    static final long[] LONG = {
      MS, 10 * MS, 100 * MS, S, 10 * S, 60 * S, 300 * S, 1800 * S, 7200 * S, 86_400 * S
    };
  }

  @SuppressWarnings("ImmutableEnumChecker") // never modified
  private final long[] boundsNs;

  ShardTiming(long[] boundsNs) {
    this.boundsNs = boundsNs;
  }

  public Histogram newHistogram() {
    return new Histogram(boundsNs);
  }
}
