package org.beaconrelay.server.rendezvous;

/// Whether the endpoint of a waiting link is still connected, as far as TCP can tell. The best
/// comes first.
public enum Liveness {
  /// The connection has no unanswered probes.
  ALIVE,
  /// Probes or retransmissions are unanswered. Such a link is paired only if there is no other.
  SUSPECT,
  /// The connection has ended or failed. Such a link is never paired.
  GONE
}
