package org.beaconrelay.endpoint.machine;

/// Why an endpoint has reset a connection that neither its caller nor its service has reset.
public enum ResetReason {
  /// It has lost its tunnel, and no other one came in time.
  NO_TUNNEL,
  /// The other endpoint has ended it or its session, or was replaced by another process.
  PEER_ENDED,
  /// The access of its broker has ended.
  DENIED,
  /// There was no memory for its data.
  OUT_OF_MEMORY,
  /// Its broker had left no room for the connections of others.
  DISPLACED,
  /// This endpoint stops.
  STOPPED
}
