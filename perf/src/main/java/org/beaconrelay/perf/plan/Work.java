package org.beaconrelay.perf.plan;

import org.beaconrelay.perf.results.MeasuredRun;

/// The kinds of work on which a relay, a bridge or a broker spends processor time.
enum Work {
  /// A broker opens a tunnel, and asks for the bridges.
  PAIRINGS("pairings per second"),
  /// A sixth of a request.
  MESSAGES("messages per second"),
  /// In both directions of all pairs together.
  BULK("Gbit/s"),
  BRIDGE_TUNNELS("new tunnels per second"),
  /// Each on a new connection.
  BRIDGE_REQUESTS("requests per second"),
  BRIDGE_BULK("Gbit/s"),
  BROKER_REQUESTS("requests per second"),
  BROKER_BULK("Gbit/s");

  final String unit;

  Work(String unit) {
    this.unit = unit;
  }

  /// With the part that does it.
  String label() {
    return part() + ": " + unit;
  }

  /// See [MeasuredRun#part].
  String part() {
    return switch (this) {
      case PAIRINGS, MESSAGES, BULK -> MeasuredRun.RELAY;
      case BRIDGE_TUNNELS, BRIDGE_REQUESTS, BRIDGE_BULK -> MeasuredRun.BRIDGE;
      case BROKER_REQUESTS, BROKER_BULK -> MeasuredRun.BROKER;
    };
  }
}
