package org.beaconrelay.server.metrics;

/// The counters of a shard. Closed and refused links have counters of their own, one for each
/// reason.
public enum Counter {
  /// Links accepted.
  LINKS_OPENED,
  /// Links that were delayed before their handshake, because their source came too fast.
  LINKS_DELAYED,
  /// Pairs opened.
  PAIRS_OPENED,
  /// Pairs closed.
  PAIRS_CLOSED,
  /// How often a running pair has moved to an event loop with less load.
  PAIRS_MOVED,
  /// Pairs of a broker here and a bridge at another replica.
  HOPS_PAIRED,
  /// Hops to a bridge link that no longer waited.
  HOPS_LATE,
  /// Hops to a replica that could not be reached, or did not answer in time.
  HOPS_FAILED,
  /// Connections to the port for hops without the ticket of a link that waits.
  HOPS_REFUSED,
  /// Bytes delivered to brokers.
  BYTES_TO_BROKER,
  /// Bytes delivered to bridges.
  BYTES_TO_BRIDGE,
  /// Bytes copied through this process's memory; 0 with splice(2).
  BYTES_COPIED,
  /// How often a flow waited because no pipe was free.
  PIPE_WAITS,
  /// How often a flow waited because of a byte rate.
  RATE_WAITS,
  /// Rejected links that were closed without a REJECTED frame. Inside outer TLS that frame would
  /// cost a handshake.
  CLOSED_UNTOLD,
  /// How often accepting was paused because no descriptors were left.
  ACCEPT_PAUSES,
  /// Defects of the relay that closed a link.
  BUGS
}
