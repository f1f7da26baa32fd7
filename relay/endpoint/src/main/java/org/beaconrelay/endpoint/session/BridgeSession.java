package org.beaconrelay.endpoint.session;

import java.io.IOException;
import java.util.function.Consumer;

/// The bridge's end. It starts a connection once, whatever the broker repeats.
public final class BridgeSession extends Session {
  /// Connects to services.
  public interface Services {
    /// Begins to connect. [#connect] or [#refuse] has to follow.
    ///
    /// @param request from the broker
    void connect(Connection connection, byte[] request) throws IOException;
  }

  /// Numbers are skipped only while OPENs overtake each other in several tunnels.
  private static final int MAX_GAPS = 10_000;

  private static final byte[] NO_REQUEST = {};

  private final NumberRanges started = new NumberRanges();
  private int gaps;
  private boolean closed;

  /// @param patienceMs how long a connection can be without a tunnel
  /// @param startMs see [#onTime]
  public BridgeSession(
      long patienceMs, long startMs, PeerBudget budget, Moves moves, Consumer<String> problems) {
    super(patienceMs, startMs, budget, moves, problems);
  }

  public void add(SessionTunnel tunnel) {
    tunnels.add(tunnel);
  }

  /// @param aborted whether the caller has gone
  /// @param services what the certificate of this tunnel gives access to
  public void receiveOpen(
      SessionTunnel from,
      int number,
      int attempt,
      long received,
      long limit,
      int oldest,
      boolean aborted,
      byte[] request,
      Services services)
      throws IOException {
    if (number < 1 || attempt < 1 || oldest > number) {
      throw new ProtocolException("the broker sent a damaged OPEN");
    }
    if (closed) {
      return; // its tunnels are closing
    }
    Connection connection = connections.get(number);
    boolean isNew = false;
    if (connection == null) {
      if (!start(number, oldest) || aborted || !hasRoom()) {
        from.output.gone(number, attempt);
        return;
      }
      connection = new Connection(number, NO_REQUEST, budget, nowMs);
      connections.put(number, connection);
      isNew = true;
    }

    if (attempt <= connection.attempt) {
      return; // an older tunnel was slower
    }
    if (!isNew) {
      beginMove(connection); // unless this end has lost the tunnel, too
      completeMove(connection);
    }
    if (connection.tunnel != null) {
      connection.tunnel.detach(connection);
    }
    from.attach(connection); // first, so that it ends with the tunnel if the frame is false
    connection.attempt = attempt;
    connection.ready = true;
    connection.confirm(received);
    connection.rewind();
    connection.raiseLimit(limit);
    long ownLimit = connection.tellLimit();
    from.output.opened(number, attempt, connection.received, ownLimit);
    resume(connection);
    if (isNew) {
      services.connect(connection, request);
    }
    endIfOver(connection);
  }

  /// Records a number, and returns whether it is new.
  private boolean start(int number, int oldest) throws ProtocolException {
    started.forgetBelow(oldest);
    countGaps(Math.max(0, started.size() - 1));
    if (gaps > 0 && budget.gaps.get() > MAX_GAPS) {
      throw new ProtocolException("the broker skips too many connection numbers");
    }
    return started.add(number);
  }

  private void countGaps(int now) {
    budget.gaps.addAndGet(now - gaps);
    gaps = now;
  }

  private boolean hasRoom() {
    boolean allowed = budget.allowsConnection();
    if (!allowed) {
      problems.accept(
          "refused a connection: its broker has too many unfinished connections, or they use up the"
              + " memory for buffers");
    }
    return allowed;
  }

  /// The connection cannot be made.
  ///
  /// @param reason for the broker
  public void refuse(Connection connection, int reason) {
    if (connections.get(connection.number) == connection) {
      connection.abort(Last.REFUSED, reason);
      afterDelivery(connection);
      flush(connection);
    }
  }

  @Override
  boolean mayForget(Connection connection) {
    return true;
  }

  /// Resets all connections, and starts no further one.
  @Override
  public void close() {
    closed = true;
    countGaps(0);
    super.close();
  }

  public boolean isClosed() {
    return closed;
  }
}
