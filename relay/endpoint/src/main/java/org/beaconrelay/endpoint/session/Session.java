package org.beaconrelay.endpoint.session;

import io.netty.buffer.ByteBuf;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// One end of a session: the connections between a broker process and a bridge process, and the
/// tunnels that carry them.
///
/// **Thread:** confined to one.
public abstract class Session {
  /// The oldest first.
  final SequencedMap<Integer, Connection> connections = new LinkedHashMap<>();

  final Set<SessionTunnel> tunnels = new HashSet<>();

  /// Those that may have news for the peer, because most connections are idle.
  private final Set<Connection> owing = new HashSet<>();

  /// Since when connections have needed another tunnel.
  private final Map<Connection, Long> moving = new HashMap<>();

  private final long patienceMs;
  final PeerBudget budget;
  final Consumer<String> problems;
  private final Moves moves;
  long nowMs;

  /// @param patienceMs how long a connection can be without a tunnel
  /// @param startMs see [#onTime]
  /// @param problems gets a message for each connection that this end resets or refuses
  Session(
      long patienceMs, long startMs, PeerBudget budget, Moves moves, Consumer<String> problems) {
    this.problems = problems;
    this.patienceMs = patienceMs;
    this.nowMs = startMs;
    this.budget = budget;
    this.moves = moves;
  }

  /// The number of open connections.
  public int size() {
    return connections.size();
  }

  /// See [PeerBudget#partOf].
  public int partOf(int totalBytes) {
    return budget.partOf(totalBytes);
  }

  /// Whether a tunnel is open.
  public boolean hasTunnel() {
    return !tunnels.isEmpty();
  }

  // ---- the socket of a connection

  /// Gives a connection its socket.
  ///
  /// @return false if the connection has ended meanwhile; the socket was reset then
  public boolean connect(Connection connection, Plain socket) {
    if (connections.get(connection.number) != connection || connection.isAborted()) {
      socket.lose();
      return false;
    }
    connection.plain = socket;
    onWritable(connection);
    return true;
  }

  /// The socket has sent something.
  ///
  /// @param data all bytes in front of its reader index are headroom
  public void onData(Connection connection, ByteBuf data) {
    connection.add(data);
    offer(connection);
    connection.adjustReading();
  }

  /// The socket has sent everything.
  public void onEnd(Connection connection) {
    connection.finish(Last.END, 0);
    offer(connection);
    endIfOver(connection);
  }

  /// The socket was reset.
  public void onReset(Connection connection) {
    connection.abort(Last.RESET, 0);
    afterDelivery(connection);
  }

  /// The socket takes data again.
  public void onWritable(Connection connection) {
    connection.deliver();
    afterDelivery(connection);
  }

  /// Sends what the tunnel of a connection holds back.
  public void flush(Connection connection) {
    if (connection.tunnel != null) {
      connection.tunnel.output.flush();
    }
  }

  private void offer(Connection connection) {
    SessionTunnel tunnel = connection.tunnel;
    if (tunnel != null) {
      tunnel.offer(connection);
      tunnel.pump();
    }
  }

  // ---- tunnels

  /// A tunnel has ended. Its connections continue in another one.
  public void onEnd(SessionTunnel tunnel) {
    tunnels.remove(tunnel);
    for (Connection connection : List.copyOf(tunnel.connections)) {
      tunnel.detach(connection);
      if (!connection.settled) {
        beginMove(connection);
        onOrphan(connection);
      }
    }
  }

  void onOrphan(Connection connection) {
    connection.orphanedMs = nowMs;
  }

  /// A connection needs another tunnel.
  void beginMove(Connection connection) {
    if (moving.putIfAbsent(connection, nowMs) == null) {
      moves.onBegin();
    }
  }

  /// Both ends use the other tunnel.
  void completeMove(Connection connection) {
    Long sinceMs = moving.remove(connection);
    if (sinceMs != null) {
      moves.onComplete(nowMs - sinceMs);
    }
  }

  /// A connection has ended, or needs no tunnel any more.
  private void stopWaiting(Connection connection) {
    connection.completeLeaving();
    if (moving.remove(connection) != null) {
      moves.onAbandon();
    }
  }

  /// To be called several times a second.
  ///
  /// @param ms by any clock that never goes back
  public void onTime(long ms) {
    nowMs = ms;
    for (Connection connection : owing) {
      if (connection.tunnel != null && connection.ready && connection.hasNews()) {
        confirm(connection, connection.tunnel);
      }
    }
    owing.clear();
    if (budget.isExhausted()) {
      connections.values().stream()
          .filter(Connection::holdsReceived)
          .toList()
          .forEach(this::resetIfOutOfMemory);
    }
    if (tunnels.isEmpty() || !moving.isEmpty()) { // else each has a tunnel
      for (Connection connection : List.copyOf(connections.values())) {
        if (connection.isOrphan() && nowMs - connection.orphanedMs >= patienceMs) {
          lose(connection);
        }
      }
    }
    tunnels.forEach(tunnel -> tunnel.output.flush());
  }

  // ---- frames

  /// The connection that a frame from a tunnel belongs to, or null if the frame does not count.
  @Nullable Connection find(SessionTunnel from, int number) {
    Connection connection = connections.get(number);
    return connection != null && connection.tunnel == from && connection.ready ? connection : null;
  }

  /// The positions of a frame.
  ///
  /// @param position the lower half
  /// @param received the lower half
  /// @return where the rest of the frame goes, or null if it does not count
  public @Nullable Connection receiveHeader(
      SessionTunnel from, int number, int position, int received) throws ProtocolException {
    Connection connection = find(from, number);
    if (connection != null) {
      connection.receivePositions(position, received);
    }
    return connection;
  }

  /// A part of a DATA frame.
  public void receiveData(SessionTunnel from, Connection connection, ByteBuf part)
      throws ProtocolException {
    if (connection.tunnel != from) { // it has ended, or moved, between two parts
      part.release();
      return;
    }
    connection.receive(part);
    connection.deliver();
    afterDelivery(connection);
    if (connection.isBlocked()) {
      resetIfOutOfMemory(connection);
    }
  }

  /// Windows promise more than there is, because most of them are never filled.
  private void resetIfOutOfMemory(Connection connection) {
    if (budget.isExhausted()) {
      problems.accept(
          "closed a connection: its reader is too slow, and the memory for buffers is used up");
      onReset(connection);
      if (connection.plain != null) {
        connection.plain.lose();
      }
    }
  }

  /// An END, RESET or REFUSED.
  public void receiveLast(
      SessionTunnel from, int number, int position, int received, Last last, int reason)
      throws ProtocolException {
    Connection connection = receiveHeader(from, number, position, received);
    if (connection != null) {
      connection.receiveLast(last, reason);
      connection.deliver();
      afterDelivery(connection);
    }
  }

  public void receiveConfirm(SessionTunnel from, int number, long received, long limit)
      throws ProtocolException {
    Connection connection = find(from, number);
    if (connection != null) {
      connection.confirm(received);
      connection.raiseLimit(limit);
      resume(connection);
      endIfOver(connection);
    }
  }

  /// The peer may have room for more.
  void resume(Connection connection) {
    offer(connection);
    connection.adjustReading();
  }

  /// Tells the peer what it can wait for, and sends what is left.
  void afterDelivery(Connection connection) {
    SessionTunnel tunnel = connection.tunnel;
    if (tunnel != null && connection.ready) {
      if (connection.updateWindow(nowMs)) {
        confirm(connection, tunnel);
      } else if (connection.hasNews()) {
        owing.add(connection);
      }
      resume(connection); // DATA confirms, too
    }
    endIfOver(connection);
  }

  static void confirm(Connection connection, SessionTunnel through) {
    long limit = connection.tellLimit();
    through.output.confirm(connection.number, connection.received, limit);
  }

  // ---- the end

  void endIfOver(Connection connection) {
    if (connection.isOver() && (connection.settled || mayForget(connection))) {
      if (connection.tunnel != null && !connection.settled) {
        confirm(connection, connection.tunnel); // the last one
      }
      forget(connection);
    }
  }

  abstract boolean mayForget(Connection connection);

  /// Ends a connection that cannot continue. If all was sent and received, only the peer's last
  /// confirmation is missing, and the socket still gets what it has not taken.
  void lose(Connection connection) {
    if (connection.wasWhole()) {
      if (connection.tunnel != null) {
        connection.tunnel.detach(connection);
      }
      connection.settle();
      stopWaiting(connection);
      endIfOver(connection);
      return;
    }
    forget(connection);
    if (connection.plain != null) {
      connection.plain.lose();
    }
  }

  void forget(Connection connection) {
    if (connections.remove(connection.number, connection)) {
      if (connection.tunnel != null) {
        connection.tunnel.detach(connection);
      }
      stopWaiting(connection);
      connection.close();
      if (connection.plain != null) {
        connection.plain.detach();
      }
    }
  }

  /// Resets all connections.
  public void close() {
    List.copyOf(connections.values()).forEach(this::lose);
  }
}
