package org.beaconrelay.endpoint.session;

import io.netty.buffer.ByteBuf;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// One end of a connection: what it has sent until the peer has received it, and what it has
/// received until its socket takes it. So another tunnel can continue at any byte.
///
/// **Thread:** that of its session.
public final class Connection {
  /// How far a new connection may send before the peer has answered.
  static final int FIRST_WINDOW_BYTES = 1 << 14;

  /// CONFIRM is sent after this many bytes at the latest, because the sender has to keep them.
  private static final int CONFIRM_BYTES = 1 << 18;

  /// What waits for its turn while the tunnel is slow, of all connections together.
  private static final int UNSENT_BYTES = 1 << 23;

  private static final int MIN_UNSENT_BYTES = 1 << 13;
  private static final int MAX_UNSENT_BYTES = 1 << 19;

  /// A socket is not read for less, because the peer soon allows more.
  private static final int MIN_READ_BYTES = 1 << 10;

  final int number;

  /// What the bridge needs to start it.
  final byte[] request;

  private final PeerBudget budget;
  @Nullable Plain plain;
  @Nullable SessionTunnel tunnel;

  /// Whether the peer uses the same tunnel. Before that, the tunnel can hold frames of an earlier
  /// attempt.
  boolean ready;

  int attempt;

  /// The tunnel that the peer uses until it knows of the move to another one.
  @Nullable SessionTunnel left;

  /// Whether the peer knows nothing of the connection any more, and needs nothing.
  boolean settled;

  /// Since when it has no tunnel, if it has none.
  long orphanedMs;

  /// Whether it waits for its turn to send.
  boolean queued;

  // Towards the peer. A position is the number of bytes before it.
  private final SendBuffer sendBuffer;
  private long confirmed;
  private long sent;
  private long highestSent;
  private long end;

  /// Up to where the peer has to receive everything. Only a reset behind an END can follow.
  private long neededEnd;

  private long limit = FIRST_WINDOW_BYTES;
  private @Nullable Last last;
  private int reason;

  // From the peer.
  private final ReceiveBuffer untaken;
  private final ReceiveWindow window;
  long received;
  private long taken;
  private @Nullable Last receivedLast;
  private int receivedReason;

  /// Whether a reset has followed an END that the socket has not got yet.
  private boolean hasSkippedEnd;

  private boolean deaf;
  private long toldReceived;
  private long movedBefore;

  Connection(int number, byte[] request, PeerBudget budget, long nowMs) {
    this.number = number;
    this.request = request;
    this.budget = budget;
    budget.countConnections(1);
    this.sendBuffer = new SendBuffer(budget);
    this.untaken = new ReceiveBuffer(budget);
    this.window = new ReceiveWindow(budget, nowMs);
  }

  /// The peer knows of the move, or no longer needs to.
  ///
  /// @return the tunnel that it has left, or null
  @Nullable SessionTunnel completeLeaving() {
    SessionTunnel from = left;
    if (from != null) {
      from.leaving--;
      left = null;
    }
    return from;
  }

  // ---- from the socket to the peer

  /// How many bytes the socket may give at the moment.
  public int readableBytes() {
    if (last != null) {
      return 0;
    }
    int most = Math.clamp(budget.partOf(UNSENT_BYTES), MIN_UNSENT_BYTES, MAX_UNSENT_BYTES);
    int room = (int) Math.min(Math.min(limit - end, most - (end - sent)), sendBuffer.roomBytes());
    return room < MIN_READ_BYTES ? 0 : room;
  }

  /// Whether both ends use the same tunnel.
  public boolean isReady() {
    return ready;
  }

  /// Reads from the socket, or stops reading.
  void adjustReading() {
    if (plain != null) {
      plain.setReading(readableBytes());
    }
  }

  /// @param data released when the peer has received it
  void add(ByteBuf data) {
    if (last == null) {
      int length = data.readableBytes();
      sendBuffer.add(data);
      end += length;
    } else {
      data.release();
    }
  }

  /// Ends this direction, once. But if the socket is reset behind its end, the peer gets that, too,
  /// because it would go on sending to nobody.
  void finish(Last how, int why) {
    if (last == null) {
      neededEnd = end + 1;
    } else if (last.aborts() || !how.aborts() || receivedLast != null) {
      return;
    }
    last = how;
    reason = why;
    end++;
  }

  /// The socket was reset: what still comes for it is discarded.
  void abort(Last how, int why) {
    deaf = true;
    untaken.clear();
    taken = received;
    finish(how, why);
  }

  boolean hasToSend() {
    return ready && (sendableBytes() > 0 || (last != null && sent >= neededEnd - 1 && sent < end));
  }

  long unsentBytes() {
    return end - sent;
  }

  private long sendableBytes() {
    long dataEnd = last == null ? end : neededEnd - 1;
    return Math.min(dataEnd, limit) - sent;
  }

  /// Sends the next part.
  ///
  /// @param atMost number of bytes
  /// @return how many bytes were sent
  int send(TunnelOutput output, int atMost) {
    long from = sent;
    int length = 0;
    toldReceived = received;
    if (sendableBytes() <= 0) {
      sent++;
      Last next = sent < end ? Last.END : Objects.requireNonNull(last);
      output.last(number, from, received, next, reason);
    } else {
      length =
          sendBuffer.send(output, number, from, received, (int) Math.min(sendableBytes(), atMost));
      sent += length;
    }
    highestSent = Math.max(highestSent, sent);
    return length;
  }

  /// The peer has received this much.
  void confirm(long position) throws ProtocolException {
    if (position > highestSent) {
      throw new ProtocolException("the peer confirmed more than it was sent");
    }
    if (position > confirmed) {
      sendBuffer.discard(position - confirmed);
      confirmed = position;
    }
    sent = Math.max(sent, confirmed);
  }

  void raiseLimit(long position) {
    limit = Math.max(limit, position);
  }

  /// Continues behind what the peer has received, in another tunnel.
  void rewind() {
    sendBuffer.rewind();
    sent = confirmed;
  }

  // ---- from the peer to the socket

  /// @param data released when the socket has taken it
  void receive(ByteBuf data) throws ProtocolException {
    int length = data.readableBytes();
    if (receivedLast != null || received + length > window.limit()) {
      data.release();
      throw new ProtocolException(
          receivedLast == null
              ? "the peer sent more than it was allowed to"
              : "the peer sent data behind the end of connection " + number);
    }
    if (deaf) {
      taken += length;
      data.release();
    } else {
      untaken.add(data, plain != null && plain.canTakeMore());
    }
    received += length; // last, so that the peer sends again what could not be stored
  }

  void receiveLast(Last how, int why) throws ProtocolException {
    if (receivedLast != null && (receivedLast.aborts() || !how.aborts())) {
      throw new ProtocolException("the peer ended connection %d twice".formatted(number));
    }
    hasSkippedEnd = receivedLast != null && taken < received;
    received++;
    receivedLast = how;
    receivedReason = why;
    if (deaf) {
      taken = received;
    }
  }

  /// Gives the socket what it takes.
  void deliver() {
    Plain to = plain;
    if (deaf) {
      return;
    }
    boolean hasMore = taken < received;
    taken += untaken.deliver(to);
    if (to == null || !hasMore) {
      return;
    }
    to.flush();
    if (receivedLast != null && untaken.isEmpty()) {
      taken = received;
      if (receivedLast.aborts()) {
        abort(Last.RESET, 0);
      }
      if (hasSkippedEnd) {
        to.end(Last.END, 0);
      }
      to.end(receivedLast, receivedReason);
    } else if (receivedLast != null && receivedLast.aborts()) {
      to.expectReset();
    }
  }

  /// Whether received data waits because the socket takes no more.
  boolean isBlocked() {
    return !untaken.isEmpty();
  }

  /// Whether it holds received data that the kernel has not taken.
  boolean holdsReceived() {
    return untaken.holdsMemory();
  }

  /// Processes the positions of a frame, which has only their lower halves.
  void receivePositions(int position, int confirmedBefore) throws ProtocolException {
    confirm(confirmed + (confirmedBefore - (int) confirmed));
    if (position != (int) received) {
      throw new ProtocolException(
          "the peer sent position %d of connection %d instead of %d"
              .formatted(Integer.toUnsignedLong(position), number, received));
    }
  }

  // ---- what the peer is told

  /// How far the peer may send. It counts as told.
  long tellLimit() {
    toldReceived = received;
    return window.advertise(taken);
  }

  /// Whether the peer should know soon how much was received, or how far it may send.
  boolean hasNews() {
    return toldReceived != received || window.canAdvance(taken);
  }

  /// Adapts the window to what the socket has taken.
  ///
  /// @return whether the peer needs a CONFIRM now
  boolean updateWindow(long nowMs) {
    return window.resize(taken, !deaf && untaken.isEmpty(), nowMs)
        || received - toldReceived >= CONFIRM_BYTES;
  }

  /// How many positions have moved since the last call, in both directions.
  long takeMoved() {
    long now = end + received;
    long moved = now - movedBefore;
    movedBefore = now;
    return moved;
  }

  // ---- the end

  /// Whether both directions are received, confirmed and taken.
  boolean isOver() {
    return last != null && confirmed >= neededEnd && receivedLast != null && taken == received;
  }

  /// Whether this end has aborted the connection.
  boolean isAborted() {
    return last != null && last.aborts();
  }

  /// Whether the peer may have forgotten the connection because it was over.
  boolean wasWhole() {
    return receivedLast != null && last != null && highestSent >= neededEnd;
  }

  void settle() {
    settled = true;
    sendBuffer.discard(Long.MAX_VALUE);
    sent = end;
    confirmed = end;
  }

  /// Whether it needs a tunnel, and has none.
  boolean isOrphan() {
    return tunnel == null && !settled;
  }

  /// Releases all data.
  void close() {
    settle();
    untaken.clear();
    window.close();
    budget.countConnections(-1);
  }
}
