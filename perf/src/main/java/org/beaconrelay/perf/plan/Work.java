package org.beaconrelay.perf.plan;

/// What a relay or a bridge spends processor time on.
enum Work {
  PAIRINGS("pairings per second"),
  MESSAGES("messages per second"),
  /// In both directions of all pairs together.
  BULK("Gbit/s"),
  /// A broker opens a tunnel, and asks for the bridges.
  RELAY_TUNNELS("new tunnels per second"),
  BRIDGE_TUNNELS("new tunnels per second"),
  /// Each on a new connection.
  BRIDGE_REQUESTS("requests per second"),
  BRIDGE_BULK("Gbit/s");

  final String unit;

  Work(String unit) {
    this.unit = unit;
  }

  boolean isOfBridge() {
    return compareTo(BRIDGE_TUNNELS) >= 0;
  }
}
