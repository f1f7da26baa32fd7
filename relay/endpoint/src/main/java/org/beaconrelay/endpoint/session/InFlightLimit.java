package org.beaconrelay.endpoint.session;

/// Limits the DATA that is on its way in a tunnel, so that a small request never waits behind much
/// of it. The buffers of the relay and of the kernel could hold many seconds of it.
///
/// **Thread:** the loop of its tunnel.
public sealed interface InFlightLimit permits FixedLimit, CongestionWindow {
  /// A connection wants to send. Returns how many bytes it may; 0 if the tunnel has to wait.
  ///
  /// @param isAlone whether the tunnel carries only one connection
  int nextTurnBytes(boolean isAlone);

  /// @param needsConfirm whether the connection is short of memory for unconfirmed data
  void onSent(int bytes, boolean needsConfirm);

  /// No more is sent at the moment.
  default void onPause() {}

  /// Bytes of DATA have arrived here, whether they belong to a connection or not.
  default void onReceived(int bytes, boolean isAlone) {}

  /// Measures the path with a mark, if it is empty.
  ///
  /// @return whether a mark was sent
  boolean probe();

  /// The peer has answered the oldest mark.
  ///
  /// @param arrivalMs when the mark has arrived, by the peer's clock
  void onAnswer(long arrivalMs) throws ProtocolException;

  /// The peer has sent ARRIVED: so many bytes of DATA have reached it.
  void onArrived(long totalBytes) throws ProtocolException;

  /// The round trip of the last mark, with the time in queues; -1 before the first. Any thread.
  long roundTripMs();
}
