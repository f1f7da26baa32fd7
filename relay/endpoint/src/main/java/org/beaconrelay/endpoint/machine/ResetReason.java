package org.beaconrelay.endpoint.machine;

/// Why an endpoint has reset a connection that neither its caller nor its service has reset.
public enum ResetReason {
  /// The connection lost its tunnel, and no other one came in time.
  NO_TUNNEL,
  /// The other endpoint ended the connection or its session, or was replaced by another process.
  PEER_ENDED,
  /// The broker's access has ended.
  DENIED,
  /// There was no memory for the connection's data.
  OUT_OF_MEMORY,
  /// The broker exceeded its share of `--max-connections` while another broker waited.
  DISPLACED,
  /// This endpoint stops.
  STOPPED
}
