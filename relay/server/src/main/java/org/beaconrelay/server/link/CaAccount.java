package org.beaconrelay.server.link;

/// The pairs of one bridge CA on one shard, and their bytes in the current period and the one
/// before. Periods follow from the clock, so rates need no timer and no earlier reading.
///
/// **Thread:** data plane, shard-confined.
final class CaAccount {
  /// A page that asks every two seconds misses no byte.
  static final long PERIOD_NS = 2_000_000_000L;

  private static final double NS_PER_S = 1e9;

  final long pseudonym;
  int pairs;
  private long period;
  private long toBrokerBytes;
  private long toBridgeBytes;
  private long earlierToBrokerBytes;
  private long earlierToBridgeBytes;

  CaAccount(long pseudonym) {
    this.pseudonym = pseudonym;
  }

  void add(long toBroker, long toBridge, long nowNs) {
    advance(nowNs);
    toBrokerBytes += toBroker;
    toBridgeBytes += toBridge;
  }

  void addBytesOf(CaAccount other, long nowNs) {
    other.advance(nowNs);
    add(other.toBrokerBytes, other.toBridgeBytes, nowNs);
    earlierToBrokerBytes += other.earlierToBrokerBytes;
    earlierToBridgeBytes += other.earlierToBridgeBytes;
  }

  CaTraffic read(long nowNs) {
    advance(nowNs);
    double seconds = (PERIOD_NS + nowNs % PERIOD_NS) / NS_PER_S;
    return new CaTraffic(
        pseudonym,
        pairs,
        (earlierToBrokerBytes + toBrokerBytes) / seconds,
        (earlierToBridgeBytes + toBridgeBytes) / seconds);
  }

  boolean hasBytes(long nowNs) {
    advance(nowNs);
    return toBrokerBytes + toBridgeBytes + earlierToBrokerBytes + earlierToBridgeBytes > 0;
  }

  /// Never goes back: a round of the data plane reads the clock only at its start.
  private void advance(long nowNs) {
    long passed = nowNs / PERIOD_NS - period;
    if (passed > 0) {
      earlierToBrokerBytes = passed == 1 ? toBrokerBytes : 0;
      earlierToBridgeBytes = passed == 1 ? toBridgeBytes : 0;
      toBrokerBytes = 0;
      toBridgeBytes = 0;
      period += passed;
    }
  }
}
