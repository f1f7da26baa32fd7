package org.beaconrelay.endpoint.session;

import static java.util.Comparator.comparing;
import static java.util.Comparator.comparingInt;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The broker's end. It decides which tunnel carries a connection.
public final class BrokerSession extends Session {
  /// A connection that moves more in a second is a large transfer: it gets its own tunnel, so that
  /// it does not slow down others, nor they it. It is little, because the connections of a shared
  /// tunnel have 10 MB/s together if the peer is 100 ms away.
  private static final long LARGE_BYTES = 1 << 20;

  /// A large transfer that moves less in a second has ended.
  private static final long QUIET_BYTES = 1 << 16;

  private static final int MAX_OWN_TUNNELS = 8;

  private final Set<Connection> large = new LinkedHashSet<>();
  private int lastNumber;

  /// @param patienceMs how long a connection can be without a tunnel
  /// @param startMs see [#onTime]
  public BrokerSession(
      long patienceMs, long startMs, PeerBudget budget, Moves moves, Consumer<String> problems) {
    super(patienceMs, startMs, budget, moves, problems);
  }

  /// Begins a connection. It starts when there is a tunnel. [#connect] has to follow.
  ///
  /// @param request what the bridge needs to know
  public Connection begin(byte[] request) {
    Connection connection = new Connection(++lastNumber, request, budget, nowMs);
    connections.put(connection.number, connection);
    onOrphan(connection);
    return connection;
  }

  /// Whether it has numbers for further connections.
  public boolean hasNumbers() {
    return lastNumber < Integer.MAX_VALUE;
  }

  /// Whether a connection can begin at once.
  public boolean canBegin() {
    return hasNumbers() && tunnels.stream().anyMatch(tunnel -> tunnel.output.isCertified());
  }

  /// A tunnel to the bridge of this session is ready.
  public void add(SessionTunnel tunnel) {
    SessionTunnel shared = leastUsed();
    tunnels.add(tunnel);
    List<Connection> orphans = connections.values().stream().filter(Connection::isOrphan).toList();
    orphans.forEach(connection -> open(connection, tunnel));
    Connection transfer = large.stream().findFirst().orElse(null);
    if (transfer != null && shared != null) {
      large.remove(transfer);
      move(transfer, tunnel);
      tunnel.owner = transfer.tunnel == tunnel ? transfer : null;
    }
    tunnel.output.flush();
  }

  /// Looks for large transfers. Call it every second.
  ///
  /// @return how many further tunnels they need
  public int findLarge() {
    large.clear();
    int own = 0;
    for (Connection connection : connections.values()) {
      long moved = connection.takeMoved();
      SessionTunnel in = connection.tunnel;
      if (in == null || !connection.ready) {
        continue;
      }
      if (in.owner == connection) {
        own++;
        in.owner = moved < QUIET_BYTES ? null : connection;
      } else if (moved >= LARGE_BYTES && in.size() > 1) {
        large.add(connection);
      }
    }
    return Math.min(large.size(), MAX_OWN_TUNNELS - own);
  }

  /// The number of tunnels that are used by a large transfer alone.
  public int ownTunnels() {
    return (int) tunnels.stream().filter(tunnel -> tunnel.owner != null).count();
  }

  /// The number of tunnels for all other connections.
  public int sharedTunnels() {
    return (int) tunnels.stream().filter(this::isShared).count();
  }

  /// Whether a tunnel is for all connections.
  public boolean isShared(SessionTunnel tunnel) {
    return tunnel.owner == null && !tunnel.retiring;
  }

  @Override
  void onOrphan(Connection connection) {
    super.onOrphan(connection);
    SessionTunnel tunnel = leastUsed();
    if (tunnel == null) {
      tunnel =
          tunnels.stream()
              .filter(each -> connection.attempt > 0 || each.output.isCertified())
              .min(
                  comparing((SessionTunnel each) -> !each.output.isCertified())
                      .thenComparing(each -> each.retiring))
              .orElse(null);
    }
    if (tunnel != null) {
      open(connection, tunnel);
    }
  }

  @Override
  public void onReset(Connection connection) {
    if (connection.attempt == 0) {
      forget(connection); // the bridge does not know it
    } else {
      super.onReset(connection);
    }
  }

  /// The one for new connections. One that is not shared, or ends soon, is taken only if there is
  /// no other.
  private @Nullable SessionTunnel leastUsed() {
    return tunnels.stream()
        .filter(tunnel -> isShared(tunnel) && tunnel.output.isCertified())
        .min(comparingInt(SessionTunnel::size))
        .orElse(null);
  }

  /// Ends a tunnel as soon as another one carries its connections.
  public void retire(SessionTunnel tunnel) {
    tunnel.retiring = true;
    empty(tunnel);
  }

  private void empty(SessionTunnel tunnel) {
    SessionTunnel other = leastUsed();
    if (other != null) {
      List.copyOf(tunnel.connections).forEach(connection -> move(connection, other));
    }
    // Until the bridge uses the other one, it would take the end for a loss.
    if (tunnel.size() == 0 && tunnel.leaving == 0) {
      tunnel.output.close();
    }
  }

  @Override
  public void onTime(long ms) {
    super.onTime(ms);
    tunnels.stream().filter(tunnel -> tunnel.retiring).toList().forEach(this::empty);
  }

  /// Lets another tunnel carry a connection.
  public void move(Connection connection, SessionTunnel to) {
    SessionTunnel from = connection.tunnel;
    if (from != null && connection.ready && from != to) {
      beginMove(connection);
      connection.left = from;
      from.leaving++;
      from.detach(connection);
      open(connection, to);
      to.output.flush();
    }
  }

  private void open(Connection connection, SessionTunnel in) {
    in.attach(connection);
    connection.attempt++;
    connection.ready = connection.attempt == 1; // DATA follows at once
    long limit = connection.tellLimit();
    in.output.open(
        connection.number,
        connection.attempt,
        connection.received,
        limit,
        connections.sequencedKeySet().getFirst(),
        connection.isAborted(),
        connection.request);
    in.offer(connection);
    in.pump();
  }

  public void receiveOpened(SessionTunnel from, int number, int attempt, long received, long limit)
      throws ProtocolException {
    Connection connection = connections.get(number);
    if (connection == null || connection.tunnel != from || connection.attempt != attempt) {
      return;
    }
    connection.confirm(received);
    if (attempt > 1) {
      connection.rewind();
      completeMove(connection);
    }
    connection.raiseLimit(limit);
    connection.ready = true;
    SessionTunnel left = connection.completeLeaving();
    afterDelivery(connection); // the caller can have taken what the bridge waits for
    if (left != null && left.leaving == 0 && left.retiring) {
      empty(left);
    }
  }

  public void receiveGone(SessionTunnel from, int number, int attempt) {
    Connection connection = connections.get(number);
    if (connection != null && connection.tunnel == from && connection.attempt == attempt) {
      if (!connection.wasWhole() && !connection.isAborted()) {
        problems.accept(
            "closed a connection: the bridge has ended it, or has no room for it. See the bridge's"
                + " log");
      }
      lose(connection);
    }
  }

  @Override
  boolean mayForget(Connection connection) {
    return connection.ready;
  }
}
