package org.beaconrelay.endpoint.tunnel;

import io.netty.buffer.ByteBuf;
import io.netty.channel.WriteBufferWaterMark;
import java.util.function.Consumer;
import org.beaconrelay.endpoint.session.Connection;
import org.beaconrelay.endpoint.session.Last;
import org.beaconrelay.endpoint.session.Plain;
import org.beaconrelay.endpoint.session.Session;

/// Joins the socket of a caller or a service with its connection in a session.
///
/// **Thread:** that of the session, which is also the event loop of the socket.
public final class SharedSide implements Plain, PlainSide.Peer {
  /// What all sockets together may get at once.
  private static final int WRITE_BYTES = 8 << 20;

  private static final int MAX_WRITE_BYTES = 1 << 16;

  /// A socket asks for more when the kernel has taken everything. What has to wait stays in the
  /// session, which counts it.
  private static final WriteBufferWaterMark NOTHING = new WriteBufferWaterMark(1, 1);

  private final Session session;
  private final Connection connection;
  private final PlainSide side;
  private final Consumer<RefuseReason> onRefused;
  private boolean flushing;

  private SharedSide(
      Session session, Connection connection, PlainSide side, Consumer<RefuseReason> onRefused) {
    this.session = session;
    this.connection = connection;
    this.side = side;
    this.onRefused = onRefused;
  }

  /// Gives a connection its socket, and starts to read from that.
  ///
  /// @param onRefused gets the reason if a bridge has refused the connection
  public static void join(
      Session session, Connection connection, PlainSide side, Consumer<RefuseReason> onRefused) {
    SharedSide joined = new SharedSide(session, connection, side, onRefused);
    side.channel().config().setWriteBufferWaterMark(NOTHING);
    if (session.connect(connection, joined)) {
      side.attach(joined);
    }
  }

  // ---- from the session to the socket

  @Override
  public boolean canTakeMore() {
    int most = Math.min(MAX_WRITE_BYTES, session.partOf(WRITE_BYTES));
    return side.canTakeMore() || pendingBytes() < most;
  }

  @Override
  public long pendingBytes() {
    return Backlog.bytes(side.channel());
  }

  @Override
  public void write(ByteBuf data) {
    side.write(data);
  }

  /// Writes to the socket at the end of this turn of the event loop, because more can follow from
  /// the same TLS records.
  @Override
  public void flush() {
    if (!flushing) {
      flushing = true;
      side.channel()
          .eventLoop()
          .execute(
              () -> {
                flushing = false;
                side.flush();
              });
    }
  }

  @Override
  public void setReading(int atMostBytes) {
    side.setReading(atMostBytes);
  }

  @Override
  public void end(Last last, int reason) {
    if (last == Last.END) {
      side.end();
      return;
    }
    if (last == Last.REFUSED) {
      onRefused.accept(RefuseReason.orUnknown(reason));
    }
    side.abort();
  }

  @Override
  public void expectReset() {
    side.expectReset();
  }

  @Override
  public void lose() {
    side.reset();
  }

  @Override
  public void detach() {
    side.detach();
  }

  // ---- from the socket to the session

  @Override
  public void sendData(ByteBuf data) {
    session.onData(connection, data);
  }

  @Override
  public void sendEnd() {
    session.onEnd(connection);
  }

  @Override
  public void sendReset() {
    session.onReset(connection);
    flushTunnel();
  }

  @Override
  public int readableBytes() {
    return connection.readableBytes();
  }

  @Override
  public void onWritable(boolean writable) {
    if (writable) {
      session.onWritable(connection);
      flushTunnel();
    }
  }

  @Override
  public void flushTunnel() {
    session.flush(connection);
  }

  @Override
  public boolean hasPath() {
    return connection.isReady();
  }
}
