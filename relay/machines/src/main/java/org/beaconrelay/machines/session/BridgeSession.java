package org.beaconrelay.machines.session;

import static java.util.Objects.requireNonNull;

import java.io.IOException;
import org.beaconrelay.machines.Events;
import org.beaconrelay.machines.Loop;
import org.beaconrelay.machines.ResetReason;

/// The bridge's end of a [Session]. It answers OPEN frames, and starts each connection only once,
/// however often the broker repeats its OPEN.
public final class BridgeSession extends Session {
  /// The callback that connects a new connection to its service.
  public interface Services {
    /// Begins to connect. [BridgeSession#connect] or [#refuse] has to follow.
    void connect(Connection connection) throws IOException;
  }

  /// Bounds the memory for the connection numbers that one broker skips. An honest broker skips
  /// some only while its OPENs overtake each other in several tunnels, and stays far below this.
  private static final int MAX_GAPS = 10_000;

  /// A broker that has sent more than a typical request may be blocked, so it gets a CONFIRM as
  /// soon as the service is connected.
  private static final int UPLOAD_BYTES = 1 << 12;

  private final NumberRanges started = new NumberRanges();
  private int gaps;
  private boolean closed;

  public BridgeSession(Loop loop, PeerBudget budget, Events events, CounterRanges counters) {
    super(loop, budget, events, counters);
  }

  public void add(SessionTunnel tunnel) {
    tunnels.add(tunnel);
  }

  /// @param services the services to which the certificate of this tunnel gives access
  public void receiveOpen(SessionTunnel from, OpenFrame open, Services services)
      throws IOException {
    int number = open.number();
    if (number < 1 || open.attempt() < 1 || open.oldest() > number) {
      throw new ProtocolException("the broker sent a damaged OPEN");
    }
    if (closed) {
      return; // its tunnels are closing
    }
    Connection connection = connections.get(number);
    boolean isNew = connection == null;
    if (connection == null) {
      if (!recordNumber(number, open.oldest()) || open.aborted() || !hasRoom()) {
        from.output.gone(number, open.attempt());
        return;
      }
      connection = begin(open);
    } else if (open.attempt() <= connection.attempt) {
      return; // an older tunnel was slower
    } else if (connection.state == Connection.State.SETTLED) {
      from.output.gone(number, open.attempt()); // it has discarded what it has sent
      return;
    } else {
      moves.begin(connection); // unless this end has lost the tunnel, too
      moves.complete(connection);
    }
    // First, so that the connection leaves with the tunnel if the frame is invalid.
    attach(connection, from, Connection.State.ATTACHED);
    connection.attempt = open.attempt();
    connection.sending.onAck(open.received());
    connection.sending.rewind();
    connection.receiving.forgetWithheld();
    connection.sending.setLimit(open.limit(), loop.nowMs());
    from.output.opened(
        number,
        open.attempt(),
        connection.receiving.acknowledge(),
        connection.receiving.advertiseLimit());
    connection.resume();
    if (isNew) {
      services.connect(connection);
    }
    endIfOver(connection);
  }

  private Connection begin(OpenFrame open) {
    Connection connection = newConnection(open.number(), Request.NONE);
    connection.mayWait = open.mayWait();
    connection.receiving.withholdWhile(
        () -> connection.local == null && !connection.sending.isEndAcked());
    return connection;
  }

  /// Records a number, and returns whether it is new.
  private boolean recordNumber(int number, int oldest) throws ProtocolException {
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
      events.onProblem(
          "refused a connection: its broker has too many unfinished connections, or they use up the"
              + " memory for buffers");
    }
    return allowed;
  }

  @Override
  public void connect(Connection connection, LocalSocket local) {
    super.connect(connection, local);
    if (connection.isAttached() && connection.receiving.unackedBytes() >= UPLOAD_BYTES) {
      connection.sendConfirm(requireNonNull(connection.tunnel));
    }
    connection.flushTunnel();
  }

  /// Sends REFUSED for a connection that cannot be made.
  public void refuse(Connection connection, RefuseReason reason) {
    if (connection.state != Connection.State.CLOSED) {
      connection.abort(EndKind.REFUSED, reason.code());
      afterDelivery(connection);
      connection.flushTunnel();
    }
  }

  /// Resets all connections, and starts no further one.
  @Override
  public void close(ResetReason reason) {
    closed = true;
    countGaps(0);
    super.close(reason);
  }

  public boolean isClosed() {
    return closed;
  }
}
