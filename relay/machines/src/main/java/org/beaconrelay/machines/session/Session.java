package org.beaconrelay.machines.session;

import static java.util.Objects.requireNonNull;

import io.netty.buffer.ByteBuf;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedMap;
import java.util.Set;
import org.beaconrelay.machines.Alarm;
import org.beaconrelay.machines.Events;
import org.beaconrelay.machines.Loop;
import org.beaconrelay.machines.ResetReason;
import org.beaconrelay.machines.Timeouts;
import org.jspecify.annotations.Nullable;

/// One end of a session between a broker process and a bridge process. It has their connections,
/// and the tunnels that carry those. It passes each frame to its connection, and keeps a connection
/// for a while when its tunnel is lost.
///
/// **Thread:** its loop.
public abstract class Session {
  /// The oldest first.
  final SequencedMap<Integer, Connection> connections = new LinkedHashMap<>();

  final Set<SessionTunnel> tunnels = new LinkedHashSet<>();

  /// Since when connections have been without a tunnel, the oldest first.
  final SequencedMap<Connection, Long> detachedMs = new LinkedHashMap<>();

  final Loop loop;
  final PeerBudget budget;
  final Events events;
  final Alarm alarm;
  final MoveTimer moves;
  final long firstOffset;
  private final DelayedConfirms confirms;
  private long resumeMs = Timeouts.RESUME_MS;

  Session(Loop loop, PeerBudget budget, Events events, CounterRanges counters) {
    this.loop = loop;
    this.budget = budget;
    this.events = events;
    this.alarm = new Alarm(loop, this::onTime);
    this.moves = new MoveTimer(loop, events);
    this.confirms = new DelayedConfirms(alarm);
    this.firstOffset = counters.firstOffset();
  }

  /// Sets how long a connection can be without a tunnel.
  public void setResumeMs(long ms) {
    resumeMs = ms;
  }

  /// The number of open connections.
  public int size() {
    return connections.size();
  }

  Connection newConnection(int number, Request request) {
    Connection connection = new Connection(this, number, request);
    connections.put(number, connection);
    budget.countConnections(1);
    return connection;
  }

  // ---- the socket of a connection

  /// Gives a connection its socket, and starts to read from that. If the connection has ended
  /// meanwhile, the socket is reset.
  public void connect(Connection connection, LocalSocket local) {
    if (!connection.isAlive()) {
      local.socket().reset();
      return;
    }
    // The socket is writable only when the kernel has taken everything. So data waits in the
    // session, which counts it.
    local.socket().setWaterMarks(1, 1);
    connection.local = local;
    deliver(connection);
    if (connection.state != Connection.State.CLOSED) {
      local.attach(connection);
    }
  }

  /// The socket was reset.
  void onReset(Connection connection) {
    connection.abort(EndKind.RESET, 0);
    afterDelivery(connection);
  }

  /// Writes as much as the socket accepts, and acknowledges it.
  void deliver(Connection connection) {
    connection.deliver();
    afterDelivery(connection);
  }

  // ---- tunnels

  /// A tunnel has ended. Its connections continue in another one.
  public void onEnd(SessionTunnel tunnel) {
    tunnels.remove(tunnel);
    for (Connection connection : List.copyOf(tunnel.connections)) {
      tunnel.detach(connection);
      moves.begin(connection);
      onDetached(connection);
    }
  }

  /// A connection has no tunnel.
  void onDetached(Connection connection) {
    detachedMs.put(connection, loop.nowMs());
    alarm.addDeadline(loop.nowMs() + resumeMs);
  }

  /// Lets a tunnel carry a connection, instead of the one that it has.
  void attach(Connection connection, SessionTunnel tunnel, Connection.State state) {
    detach(connection);
    tunnel.attach(connection, state);
  }

  private void detach(Connection connection) {
    detachedMs.remove(connection);
    if (connection.tunnel != null) {
      connection.tunnel.detach(connection);
    }
  }

  // ---- deadlines

  /// Sends the CONFIRMs that were delayed.
  public void confirmAll() {
    confirms.sendDueBy(Alarm.NEVER);
  }

  void onTime(long nowMs) {
    // Also those that are due soon, so that many connections share a TLS record.
    confirms.sendDueBy(nowMs + Timeouts.CONFIRM_DELAY_MS / 2);
    if (budget.isExhausted()) {
      connections.values().stream()
          .filter(connection -> connection.receiving.holdsMemory())
          .toList()
          .forEach(this::resetIfOutOfMemory);
    }
    if (budget.holdsMemory() && !connections.isEmpty()) {
      alarm.addDeadline(nowMs + Timeouts.POLL_MS);
    }
    loseDetached(nowMs);
    tunnels.forEach(tunnel -> tunnel.output.flush());
  }

  private void loseDetached(long nowMs) {
    while (!detachedMs.isEmpty()) {
      long dueMs = detachedMs.firstEntry().getValue() + resumeMs;
      if (nowMs < dueMs) {
        alarm.addDeadline(dueMs);
        return;
      }
      lose(detachedMs.firstEntry().getKey(), ResetReason.NO_TUNNEL);
    }
  }

  // ---- frames

  /// The connection that a frame from a tunnel belongs to, or null if the frame must be ignored.
  @Nullable Connection find(SessionTunnel from, int number) {
    Connection connection = connections.get(number);
    return connection != null && connection.tunnel == from && connection.isAttached()
        ? connection
        : null;
  }

  /// Processes the two offsets with which DATA, END, RESET and REFUSED begin.
  ///
  /// @param offset the low 32 bits of where the frame begins
  /// @param received the low 32 bits of what the peer has received
  /// @return the connection, or null if the rest of the frame must be ignored
  public @Nullable Connection receiveHeader(
      SessionTunnel from, int number, int offset, int received) throws ProtocolException {
    Connection connection = find(from, number);
    if (connection != null && !connection.receiveOffsets(offset, received)) {
      connection.resume(); // the frame's acknowledgement still applies
      return null;
    }
    return connection;
  }

  /// A part of a DATA frame.
  ///
  /// @param attempt the connection's attempt when the frame began
  public void receiveData(Connection connection, int attempt, ByteBuf part)
      throws ProtocolException {
    if (connection.attempt != attempt
        || !connection.isAttached()
        || connection.receiving.hasGap()) {
      part.release(); // it has ended, moved or dropped data since the frame began
      return;
    }
    connection.receive(part);
    deliver(connection);
    if (connection.receiving.hasBacklog()) {
      resetIfOutOfMemory(connection);
    }
  }

  /// The minimum windows of very many connections can exceed the budget.
  private void resetIfOutOfMemory(Connection connection) {
    if (budget.isExhausted()) {
      events.onProblem(
          "closed a connection: its reader is too slow, and the memory for buffers is used up");
      if (connection.local == null) {
        events.onReset(ResetReason.OUT_OF_MEMORY);
      } else {
        connection.local.reset(ResetReason.OUT_OF_MEMORY);
      }
      onReset(connection);
    }
  }

  /// Resets connections with unacknowledged data until there is memory, when their tunnel has to
  /// end because the budget is exhausted. They would send the same into the next tunnel, and end
  /// that too.
  public void freeSendBuffers(SessionTunnel of) {
    for (Connection connection : List.copyOf(of.connections)) {
      if (budget.isExhausted() && connection.sending.holdsMemory()) {
        lose(connection, ResetReason.OUT_OF_MEMORY);
      }
    }
  }

  /// An END, RESET or REFUSED.
  public void receiveEnd(
      SessionTunnel from, int number, int offset, int received, EndKind kind, int reason)
      throws ProtocolException {
    Connection connection = receiveHeader(from, number, offset, received);
    if (connection != null) {
      connection.receiving.receiveEnd(number, kind, reason);
      deliver(connection);
    }
  }

  public void receiveConfirm(SessionTunnel from, int number, long received, long limit)
      throws ProtocolException {
    Connection connection = find(from, number);
    if (connection != null) {
      connection.sending.onAck(received);
      connection.sending.setLimit(limit, loop.nowMs());
      connection.resume();
      endIfOver(connection);
    }
  }

  /// The peer has dropped the data behind `received`.
  public void receiveRewind(SessionTunnel from, int number, long received, long limit)
      throws ProtocolException {
    Connection connection = find(from, number);
    if (connection != null) {
      connection.sending.rewind();
      connection.sending.restartSlowStart();
      receiveConfirm(from, number, received, limit);
    }
  }

  /// The peer's reset waits behind data.
  ///
  /// @param received the low 32 bits of what the peer has received
  public void receiveAborting(SessionTunnel from, int number, int received)
      throws ProtocolException {
    Connection connection = find(from, number);
    if (connection != null) {
      connection.sending.onAckLowBits(received);
      connection.receiving.expectReset();
      deliver(connection);
    }
  }

  /// Sends or schedules a CONFIRM, then sends queued data.
  void afterDelivery(Connection connection) {
    long nowMs = loop.nowMs();
    if (connection.isAttached()) {
      if (connection.receiving.updateWindow(nowMs)) {
        connection.sendConfirm(requireNonNull(connection.tunnel));
      } else if (connection.receiving.isConfirmPending()) {
        confirms.add(connection, nowMs);
      }
      connection.resume(); // DATA acknowledges, too
    }
    if (connection.receiving.holdsMemory()) {
      alarm.addDeadline(nowMs + Timeouts.POLL_MS);
    }
    endIfOver(connection);
  }

  // ---- the end

  void endIfOver(Connection connection) {
    if (connection.isOver()) {
      end(connection);
    }
  }

  /// Forgets a connection whose two streams are acknowledged and consumed. Idempotent.
  void end(Connection connection) {
    if (connection.tunnel != null) {
      connection.sendConfirm(connection.tunnel); // the last one
    }
    forget(connection);
  }

  /// Ends a connection that cannot continue. If all was sent and received, only the peer's last
  /// acknowledgement is missing, and the socket still gets the buffered data.
  void lose(Connection connection, ResetReason reason) {
    if (connection.state == Connection.State.CLOSED) {
      return;
    }
    if (connection.hasExchangedBothEnds()) {
      leave(connection, Connection.State.SETTLED);
      endIfOver(connection);
      return;
    }
    boolean wasAlive = connection.isAlive();
    forget(connection);
    if (connection.local != null) {
      if (wasAlive) {
        connection.local.reset(reason);
      } else {
        connection.local.socket().reset();
      }
    }
  }

  private void leave(Connection connection, Connection.State last) {
    detach(connection);
    connection.state = last;
    connection.sending.discard();
    connection.setBlocked(false);
    connection.completeMove();
    moves.abandon(connection);
  }

  void forget(Connection connection) {
    if (connections.remove(connection.number, connection)) {
      leave(connection, Connection.State.CLOSED);
      connection.receiving.close(connection.local);
      stopCounting(connection);
      if (connection.local != null) {
        connection.local.detach();
      }
    }
  }

  void stopCounting(Connection connection) {
    if (connection.isCounted) {
      connection.isCounted = false;
      budget.countConnections(-1);
    }
  }

  /// Resets all connections.
  public void close(ResetReason reason) {
    List.copyOf(connections.values()).forEach(connection -> lose(connection, reason));
  }
}
