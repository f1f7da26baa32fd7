package org.beaconrelay.perf.plan;

/// The size of a group of replicas.
record Replicas(int deployed) {
  /// Each replica is connected to all others, and knows all waiting bridges (docs/replicas.md).
  static final int MAX = 10;

  /// As in docs/production.md.
  static final int USUAL = 3;

  /// The replicas that carry the load when one has failed. A single relay has to start again.
  int left() {
    return Math.max(1, deployed - 1);
  }
}
