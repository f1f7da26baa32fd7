package org.beaconrelay.endpoint.session;

import io.netty.buffer.ByteBuf;

/// The socket outside the session: that of a caller, or that to a service.
public interface Plain {
  /// Whether the socket takes bytes at the moment. After a `false`, [Session#onWritable] has to be
  /// called.
  boolean canTakeMore();

  /// @param data released by this method
  void write(ByteBuf data);

  /// How much of what was written the kernel has not taken yet.
  long pendingBytes();

  void flush();

  /// Reads from the socket, or stops that.
  ///
  /// @param atMostBytes until the next call
  void setReading(int atMostBytes);

  /// The peer has ended its direction, behind all that was written.
  ///
  /// @param last an abort ends both directions
  /// @param reason of [Last#REFUSED], else 0
  void end(Last last, int reason);

  /// The peer has aborted the connection, but data still waits for the socket. If the socket stops
  /// taking it, it has to reset itself and call [Session#onReset]. Idempotent.
  void expectReset();

  /// The connection was lost. The socket is reset.
  void lose();

  /// The session has forgotten the connection.
  void detach();
}
