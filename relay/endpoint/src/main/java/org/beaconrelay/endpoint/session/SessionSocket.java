package org.beaconrelay.endpoint.session;

import io.netty.buffer.ByteBuf;

/// Joins the socket of a caller or a service with its connection in a session.
///
/// **Thread:** the loop of the session, which is also that of the socket.
final class SessionSocket implements LocalSocket.Peer {
  /// Unless memory is ample, a socket may get this at once, divided among the sockets for which
  /// data waits.
  private static final int WRITE_BYTES = 2 << 20;

  private static final int MAX_WRITE_BYTES = 1 << 16;

  /// What a tunnel reads in one turn, so that none of it is copied for a reader that keeps up.
  private static final int TRANSFER_WRITE_BYTES = 288 << 10;

  /// A reader that has taken this much does not stand still.
  private static final int TRANSFER_BYTES = 1 << 20;

  final LocalSocket local;
  private final Session session;
  private final Connection connection;
  private final Runnable flushTask = this::flushNow;
  private boolean isFlushDue;

  SessionSocket(Session session, Connection connection, LocalSocket local) {
    this.session = session;
    this.connection = connection;
    this.local = local;
    // It asks for more when the kernel has taken everything. What has to wait stays in the session,
    // which counts it.
    local.socket().setWaterMarks(1, 1);
  }

  // ---- from the session to the socket

  /// After a `false`, [Session#onWritable] is called.
  boolean canTakeMore() {
    return local.canTakeMore() || pendingBytes() < writeBytes();
  }

  private long writeBytes() {
    Holding holding = connection.receiving.holding();
    if (!holding.isAmple()) {
      return Math.min(MAX_WRITE_BYTES, holding.equalPart(WRITE_BYTES));
    }
    return local.writtenBytes() < TRANSFER_BYTES ? MAX_WRITE_BYTES : TRANSFER_WRITE_BYTES;
  }

  long pendingBytes() {
    return local.socket().pendingBytes();
  }

  /// Writes to the socket at the end of this turn of the loop, because more can follow from the
  /// same TLS records.
  void flush() {
    if (!isFlushDue) {
      isFlushDue = true;
      session.loop.execute(flushTask);
    }
  }

  private void flushNow() {
    isFlushDue = false;
    local.flush();
  }

  /// The peer has ended its direction, after all that was written.
  ///
  /// @param reason of [EndKind#REFUSED], else 0
  void end(EndKind kind, int reason) {
    if (kind == EndKind.END) {
      local.end();
      return;
    }
    if (kind == EndKind.REFUSED) {
      RefuseReason refusal = RefuseReason.orUnknown(reason);
      session.events.onClosed(refusal.countedAs(), refusal.text());
    }
    local.abort();
  }

  /// The connection is over. What the kernel has not taken yet still counts in the budget.
  void detach() {
    local.detach();
    if (pendingBytes() > 0 && local.socket().isOpen()) {
      Holding rest = session.budget.newReceiveHolding();
      rest.onMoved();
      rest.set(pendingBytes());
      local.socket().whenWritten(() -> rest.set(0));
    }
  }

  // ---- from the socket to the session

  @Override
  public void sendData(ByteBuf data) {
    session.onData(connection, data);
  }

  @Override
  public void sendEnd() {
    session.onInputEnd(connection);
  }

  @Override
  public void sendReset() {
    session.onReset(connection);
    flushTunnel();
  }

  @Override
  public int creditBytes() {
    return connection.sending.creditBytes();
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
    connection.flushTunnel();
  }

  @Override
  public KernelAccount kernelAccount() {
    return session.budget.kernel;
  }

  @Override
  public boolean hasPath() {
    return connection.isAttached();
  }
}
