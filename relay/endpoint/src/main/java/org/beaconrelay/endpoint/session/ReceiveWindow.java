package org.beaconrelay.endpoint.session;

/// How far the peer of a connection may send. `taken` is the offset up to which the socket has got
/// the data.
///
/// **Thread:** that of its session.
sealed interface ReceiveWindow permits PromisedWindow, RevocableWindow {
  /// Whether data that ends at this offset is kept. If not, the peer has to send it again.
  ///
  /// @throws ProtocolException if the peer has exceeded a limit that binds it
  boolean admits(long taken, long end) throws ProtocolException;

  /// Whether the peer should get a higher limit soon.
  boolean canAdvance(long taken);

  /// Returns the limit for the peer, and records it as sent.
  long advertise(long taken);

  /// Adapts the size to what the socket has taken.
  ///
  /// @param keepsUp whether the socket has taken everything that has arrived
  /// @return whether the peer needs the new limit now
  boolean resize(long taken, boolean keepsUp, long nowMs);

  /// Returns what it has borrowed.
  default void close() {}
}
