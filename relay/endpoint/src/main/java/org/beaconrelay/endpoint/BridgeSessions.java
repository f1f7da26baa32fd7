package org.beaconrelay.endpoint;

import io.netty.buffer.Unpooled;
import io.netty.channel.EventLoop;
import io.netty.util.concurrent.ScheduledFuture;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.beaconrelay.endpoint.session.BridgeSession;
import org.beaconrelay.endpoint.session.Connection;
import org.beaconrelay.endpoint.tunnel.AcceptedTunnel;
import org.beaconrelay.endpoint.tunnel.BridgeTunnel;
import org.beaconrelay.endpoint.tunnel.OpenRequest;
import org.beaconrelay.endpoint.tunnel.PlainSide;
import org.beaconrelay.endpoint.tunnel.RefuseReason;
import org.beaconrelay.endpoint.tunnel.SessionId;
import org.beaconrelay.endpoint.tunnel.SharedBridgeTunnel;
import org.beaconrelay.endpoint.tunnel.SharedSide;
import org.beaconrelay.endpoint.tunnel.SharedTunnel;
import org.jspecify.annotations.Nullable;

/// The sessions of a bridge with brokers that can share tunnels.
///
/// **Thread:** any. Each session has the event loop of its first tunnel.
final class BridgeSessions implements SharedBridgeTunnel.Owner {
  private static final long TICK_MS = 200;
  private static final int TICKS_PER_CHECK = 5;
  private static final int TICKS_PER_CALL = 3;

  /// How long an OPEN can be on its way after the bridge has sent STOP.
  private static final long STOP_TIMEOUT_MS = 5_000;

  /// How long a broker that has other sessions can take to continue one.
  private static final long REPLACED_TIMEOUT_MS = 30_000;

  private final class Entry {
    final SessionId id;
    final EventLoop loop;
    final BridgeSession session;
    final BrokerQuota quota;
    final Set<SharedBridgeTunnel> tunnels = ConcurrentHashMap.newKeySet();

    /// That of its newest tunnel.
    volatile BrokerGuest guest;

    volatile boolean inUse = true;
    private final ScheduledFuture<?> ticking;
    private int ticks;
    private int idleTicks;
    private volatile int lostTicks;

    Entry(SessionId id, EventLoop loop, BrokerGuest guest) {
      this.id = id;
      this.loop = loop;
      this.guest = guest;
      this.quota = guest.quota();
      this.session =
          new BridgeSession(
              BrokerSessions.PATIENCE.toMillis(),
              BrokerSessions.nowMs(),
              quota.budget(),
              events.moves(),
              events::onProblem);
      this.ticking = loop.scheduleAtFixedRate(this::tick, TICK_MS, TICK_MS, TimeUnit.MILLISECONDS);
    }

    private void tick() {
      session.onTime(BrokerSessions.nowMs());
      if (++ticks % TICKS_PER_CHECK == 0) {
        SharedTunnel.checkPaths(tunnels);
      }
      lostTicks = session.hasTunnel() || session.size() == 0 ? 0 : lostTicks + 1;
      if (lostTicks % TICKS_PER_CALL == TICKS_PER_CALL - 1) {
        onLost.run();
      }
      if (session.size() == 0 && tunnels.stream().allMatch(BridgeSessions.this::hasStopped)) {
        quitTunnels();
      }
      if (lostTicks * TICK_MS > REPLACED_TIMEOUT_MS && isReplaced()) {
        end();
        return;
      }
      inUse = session.hasTunnel() || session.size() > 0;
      idleTicks = inUse ? 0 : idleTicks + 1;
      if (idleTicks * TICK_MS > BrokerSessions.PATIENCE.toMillis()) {
        end();
      }
    }

    /// Whether the broker is here, but not for this session. Then its process was probably killed.
    private boolean isReplaced() {
      return sessions.values().stream()
          .anyMatch(other -> !other.tunnels.isEmpty() && other.guest.isSameAs(guest));
    }

    void end() {
      if (sessions.remove(id, this)) {
        ticking.cancel(false);
        session.close();
        quota.removeSession();
        quitTunnels();
      }
    }

    private void quitTunnels() {
      tunnels.stream().filter(SharedTunnel::hasSession).forEach(SharedTunnel::quit);
    }

    /// @param access that of the tunnel that has brought the OPEN
    void connect(BrokerGuest access, Connection connection, byte[] request) throws IOException {
      access.connect(
          OpenRequest.read(Unpooled.wrappedBuffer(request)),
          loop,
          new BridgeTunnel.Answer() {
            @Override
            public void onConnected(PlainSide service) {
              SharedSide.join(session, connection, service, _ -> {});
              session.flush(connection);
            }

            @Override
            public void onRefused(RefuseReason reason) {
              session.refuse(connection, reason.code());
            }
          });
    }
  }

  private final Map<AcceptedTunnel, BrokerGuest> brokers;
  private final EventRecord events;
  private final Runnable onLost;
  private volatile @Nullable Long stopDueMs;
  private final Map<SessionId, Entry> sessions = new ConcurrentHashMap<>();

  /// @param brokers those that were admitted, by their tunnels
  /// @param onLost runs twice a second while connections have no tunnel, so that their broker finds
  ///   this bridge again
  BridgeSessions(Map<AcceptedTunnel, BrokerGuest> brokers, EventRecord events, Runnable onLost) {

    this.brokers = brokers;
    this.events = events;
    this.onLost = onLost;
  }

  @Override
  public void onHello(SharedBridgeTunnel tunnel, List<SessionId> wanted) {
    BrokerGuest guest = brokers.get(tunnel);
    if (guest == null) {
      tunnel.channel().close();
      return;
    }
    Entry known = find(wanted, guest);
    Entry entry = known;
    if (entry == null) {
      if (!guest.quota().addSession()) {
        events.onProblem(
            "rejected %s: it has too many sessions. %s".formatted(guest, BrokerQuota.ADVICE));
        tunnel.channel().close();
        return;
      }
      entry = new Entry(SessionId.random(), tunnel.channel().eventLoop(), guest);
      sessions.put(entry.id, entry);
    }
    Entry chosen = entry;
    chosen.guest = guest;
    chosen.tunnels.add(tunnel);
    tunnel.channel().closeFuture().addListener(_ -> chosen.tunnels.remove(tunnel));
    tunnel.welcome(
        chosen.session,
        (connection, request) -> chosen.connect(guest, connection, request),
        chosen.loop,
        chosen.id,
        known != null);
  }

  /// Only the same broker can continue a session.
  private @Nullable Entry find(List<SessionId> wanted, BrokerGuest guest) {
    for (SessionId id : wanted) {
      Entry entry = sessions.get(id);
      if (entry != null && guest.mayContinue(entry.guest)) {
        return entry;
      }
    }
    return null;
  }

  @Override
  public void onQuit(SharedBridgeTunnel tunnel) {
    sessions.values().stream().filter(entry -> entry.tunnels.contains(tunnel)).forEach(Entry::end);
    tunnel.channel().close();
  }

  /// The access of each session, also of those without a tunnel.
  Stream<BrokerGuest> guests() {
    return sessions.values().stream().map(entry -> entry.guest);
  }

  /// Ends the sessions that depend on this access, with their connections and tunnels.
  void end(BrokerGuest guest) {
    sessions.values().stream()
        .filter(entry -> entry.guest == guest)
        .forEach(entry -> entry.loop.execute(entry::end));
  }

  @Override
  public void onEnd(SharedBridgeTunnel tunnel) {
    events.losses().onEnd(tunnel);
  }

  /// The number of sessions with tunnels or connections.
  int size() {
    return (int) sessions.values().stream().filter(entry -> entry.inUse).count();
  }

  /// Whether the session of a tunnel has a newer one, whose certificate is checked on its own.
  boolean hasNewer(AcceptedTunnel tunnel) {
    BrokerGuest own = brokers.get(tunnel);
    return sessions.values().stream()
        .anyMatch(entry -> entry.tunnels.contains(tunnel) && entry.guest != own);
  }

  /// Whether connections have no tunnel.
  boolean areLost() {
    return sessions.values().stream().anyMatch(entry -> entry.lostTicks > 0);
  }

  /// Ends each session as soon as it has no connection. The tunnels are told to begin none.
  void stop() {
    if (stopDueMs == null) {
      stopDueMs = BrokerSessions.nowMs() + STOP_TIMEOUT_MS;
    }
  }

  /// Whether the bridge stops, and the broker has confirmed that or has had the time to.
  boolean hasStopped(SharedBridgeTunnel tunnel) {
    Long dueMs = stopDueMs;
    return dueMs != null && (tunnel.hasStopped() || BrokerSessions.nowMs() >= dueMs);
  }

  /// Ends all sessions, also those without a tunnel.
  void close() {
    sessions.values().forEach(entry -> entry.loop.execute(entry::end));
  }
}
