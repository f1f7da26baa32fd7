package org.beaconrelay.machines.session;

import static java.util.Objects.requireNonNull;

import io.netty.buffer.ByteBuf;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// One end of a caller's connection to a service: a send stream, a receive stream, and the tunnel
/// that carries them at the moment. It keeps sent data until the peer acknowledges it, and received
/// data until the socket consumes it. So it can move to another tunnel at any byte.
///
/// | state | leads to | when |
/// |---|---|---|
/// | DETACHED | ATTACHED | the broker sends the first OPEN, or the bridge gets any |
/// | DETACHED | RESUMING | the broker sends a later OPEN |
/// | RESUMING | ATTACHED | OPENED arrives |
/// | RESUMING, ATTACHED | DETACHED | its tunnel ends, or it changes to another one |
/// | these three | SETTLED | it cannot continue, but each direction has had its last frame |
/// | any | CLOSED | it is over, or reset |
///
/// **Thread:** the loop of its session.
public final class Connection implements LocalSocket.Owner {
  /// The states of a connection in relation to its tunnel.
  enum State {
    /// It has no tunnel, and needs one.
    DETACHED,
    /// It has a tunnel, which can still hold frames of an earlier attempt.
    RESUMING,
    /// Both ends use the same tunnel.
    ATTACHED,
    /// The peer needs nothing any more. The socket still gets the buffered data.
    SETTLED,
    CLOSED
  }

  final int number;

  final Request request;

  final SendStream sending;
  final ReceiveStream receiving;
  final TurnQueue.Place turn = new TurnQueue.Place(this);

  State state = State.DETACHED;

  int attempt;

  /// See [OpenFrame#mayWait].
  boolean mayWait = true;

  /// At a broker: gets the caller back if the bridge refuses the connection.
  @Nullable Consumer<RefuseReason> onHandedBack;

  /// Null until the service is connected, and after the caller was handed back.
  @Nullable LocalSocket local;

  /// Null unless it is RESUMING or ATTACHED.
  @Nullable SessionTunnel tunnel;

  /// The tunnel that the peer uses until it knows of the move to another one.
  @Nullable SessionTunnel previousTunnel;

  /// Whether this end's END or RESET acknowledges the peer's. Then a lost last CONFIRM does no
  /// harm.
  boolean endsLast;

  /// At a broker: the attempt in which it has asked whether its last CONFIRM has arrived.
  int receiptAttempt;

  /// Whether it counts among the open connections of the process, for which a shutdown waits.
  boolean isCounted = true;

  private final Session session;
  private boolean isBlocked;

  Connection(Session session, int number, Request request) {
    this.session = session;
    this.number = number;
    this.request = request;
    this.sending = new SendStream(session.budget, session.firstOffset);
    this.receiving = new ReceiveStream(session.budget, session.firstOffset);
  }

  /// How many tunnels it has had. Frames of an earlier attempt are ignored.
  public int attempt() {
    return attempt;
  }

  /// See [OpenFrame#mayWait].
  public boolean mayWait() {
    return mayWait;
  }

  /// Whether the peer will soon get an acknowledgement in the connection's tunnel.
  public boolean isConfirmPending() {
    return isAttached() && receiving.isConfirmPending();
  }

  boolean isAttached() {
    return state == State.ATTACHED;
  }

  /// Whether it is neither over nor reset by this end, so that it needs a socket.
  public boolean isAlive() {
    return state != State.CLOSED && !sending.isAborted();
  }

  /// Releases the previous tunnel, because the peer knows of the move, or no longer needs to.
  ///
  /// @return the tunnel that it has left, or null
  @Nullable SessionTunnel completeMove() {
    SessionTunnel left = previousTunnel;
    if (left != null) {
      left.leaving--;
      previousTunnel = null;
    }
    return left;
  }

  // ---- from the socket to the peer

  @Override
  public int creditBytes() {
    return sending.creditBytes();
  }

  @Override
  public void sendData(ByteBuf data) {
    sending.onRead(session.loop.nowMs());
    sending.write(data);
    resume();
  }

  @Override
  public void sendEnd() {
    finish(EndKind.END, 0);
    offer();
    session.endIfOver(this);
  }

  @Override
  public void sendReset() {
    session.onReset(this);
    flushTunnel();
  }

  @Override
  public boolean hasPath() {
    return isAttached();
  }

  @Override
  public KernelAccount kernelAccount() {
    return session.budget.kernel;
  }

  /// Sends as far as the peer's limit allows, and reads from the socket if there is credit.
  void resume() {
    offer();
    adjustReading();
  }

  /// Asks its tunnel for a turn to send.
  void offer() {
    SessionTunnel through = tunnel;
    if (through != null) {
      through.offer(this);
      through.pump();
    }
  }

  /// Reads from the socket while there is credit.
  void adjustReading() {
    if (local != null) {
      int creditBytes = sending.creditBytes();
      setBlocked(creditBytes == 0 && state != State.CLOSED && sending.isBlocked());
      local.setCredit(creditBytes);
    }
  }

  void setBlocked(boolean blocked) {
    if (blocked != isBlocked) {
      isBlocked = blocked;
      session.budget.process.creditWaits.add(blocked ? 1 : -1, session.loop.nowMs());
    }
  }

  private void finish(EndKind kind, int reason) {
    endsLast |= receiving.hasEnd() && !sending.hasEnd();
    sending.finish(kind, reason, receiving.hasEnd());
    setBlocked(false);
  }

  /// Ends both directions. Data that still comes for the socket is discarded.
  void abort(EndKind kind, int reason) {
    receiving.discardInput();
    finish(kind, reason);
  }

  boolean hasToSend() {
    return isAttached() && sending.hasToSend();
  }

  /// Sends the next frame.
  ///
  /// @return how many bytes of data it has
  int send(TunnelOutput output, int atMostBytes) {
    return sending.send(output, number, receiving.acknowledge(), atMostBytes);
  }

  void sendConfirm(SessionTunnel through) {
    through.output.confirm(number, receiving.acknowledge(), receiving.advertiseLimit());
  }

  @Override
  public void flushTunnel() {
    if (tunnel != null) {
      tunnel.output.flush();
    }
  }

  // ---- from the peer to the socket

  /// Processes the offsets of a frame, which has only their low 32 bits.
  ///
  /// @return false if the rest of the frame must be ignored
  boolean receiveOffsets(int offset, int acked) throws ProtocolException {
    sending.onAckLowBits(acked);
    return receiving.continuesAt(number, offset);
  }

  void receive(ByteBuf data) throws ProtocolException {
    receiving.receive(number, data, local);
    if (receiving.hasGap()) {
      requireNonNull(tunnel)
          .output
          .rewind(number, receiving.acknowledge(), receiving.advertiseLimit());
    }
  }

  @Override
  public void onWritable(boolean writable) {
    if (writable) {
      session.deliver(this);
      flushTunnel();
    }
  }

  /// Writes as much received data as the socket accepts, and then the end of the stream if it is
  /// due.
  void deliver() {
    if (receiving.deliver(local)) {
      if (receiving.isAborted()) {
        abort(EndKind.RESET, 0);
      }
      receiving.deliverEnd(requireNonNull(local), session.events);
    }
  }

  // ---- the end

  /// Whether the peer has acknowledged this end's stream, and the socket has consumed the peer's.
  boolean isOver() {
    return sending.isEndAcked() && receiving.isEndConsumed();
  }

  /// Whether the peer may have forgotten the connection because it was over.
  boolean hasExchangedBothEnds() {
    return receiving.hasEnd() && sending.hasSentEnd();
  }
}
