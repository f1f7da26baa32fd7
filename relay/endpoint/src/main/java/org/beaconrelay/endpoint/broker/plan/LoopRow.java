package org.beaconrelay.endpoint.broker.plan;

/// What the plan knows of one event loop.
///
/// **Thread:** the loop of the plan.
final class LoopRow {
  final LoopSessions sessions;
  LoopReport report = LoopReport.UNUSED;

  /// The number of open callers on this loop.
  int callers;

  /// No dial begins for this loop before this time.
  long nextDialMs = Long.MIN_VALUE;

  /// The same for a tunnel through a second relay.
  long nextSpareDialMs = Long.MIN_VALUE;

  LoopRow(LoopSessions sessions) {
    this.sessions = sessions;
  }
}
