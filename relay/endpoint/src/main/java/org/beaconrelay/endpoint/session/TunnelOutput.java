package org.beaconrelay.endpoint.session;

import io.netty.buffer.ByteBuf;

/// Sends the frames of connections through a tunnel.
///
/// Positions count the bytes of one direction, and one more for its [Last]. `received` is how much
/// the sender of the frame has got, `limit` is how far the peer may send.
public interface TunnelOutput {
  /// @param attempt 1 for a new connection, then one more for each tunnel that carries it
  /// @param oldest the smallest number of a connection that is open
  /// @param aborted whether the caller has gone, so that nothing must be started
  /// @param request what the bridge needs to start it
  void open(
      int number,
      int attempt,
      long received,
      long limit,
      int oldest,
      boolean aborted,
      byte[] request);

  void opened(int number, int attempt, long received, long limit);

  /// The bridge does not know the connection, or not any more.
  void gone(int number, int attempt);

  /// @param data released by this method
  /// @param headroomBytes how many bytes in front of the data this method may overwrite
  void data(int number, long position, long received, ByteBuf data, int headroomBytes);

  /// @param reason of [Last#REFUSED], else 0
  void last(int number, long position, long received, Last last, int reason);

  void confirm(int number, long received, long limit);

  /// @param totalBytes of DATA that have come through this tunnel
  void arrived(long totalBytes);

  /// Whether the tunnel takes more DATA. After a `false`, [SessionTunnel#pump] has to be called.
  boolean canTakeMore();

  /// Whether its certificates are valid now, so that a connection may begin here.
  boolean isCertified();

  void flush();

  /// Ends the tunnel, which carries no connection any more.
  void close();
}
