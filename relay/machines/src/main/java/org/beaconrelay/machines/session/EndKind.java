package org.beaconrelay.machines.session;

/// The types of a sender's last frame in a connection: END, RESET and REFUSED. Like TCP's FIN, each
/// counts as one byte of the stream, so the peer acknowledges it and another tunnel can repeat it.
public enum EndKind {
  /// All bytes were sent. The other direction continues.
  END,
  /// The sender has aborted the connection. The data that it has sent before still counts.
  RESET,
  /// The bridge aborts the connection, because it has not connected it to the service.
  REFUSED;

  boolean aborts() {
    return this != END;
  }
}
