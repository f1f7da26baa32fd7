package org.beaconrelay.endpoint;

import io.netty.channel.Channel;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.util.concurrent.EventExecutor;
import java.net.SocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import org.beaconrelay.endpoint.session.BrokerSession;
import org.beaconrelay.endpoint.session.Connection;
import org.beaconrelay.endpoint.session.MemoryBudget;
import org.beaconrelay.endpoint.session.PeerBudget;
import org.beaconrelay.endpoint.session.ProtocolException;
import org.beaconrelay.endpoint.tunnel.Call;
import org.beaconrelay.endpoint.tunnel.CertificateExpiry;
import org.beaconrelay.endpoint.tunnel.SessionId;
import org.beaconrelay.endpoint.tunnel.SharedBrokerTunnel;
import org.beaconrelay.endpoint.tunnel.SharedSide;
import org.beaconrelay.endpoint.tunnel.SharedTunnel;
import org.jspecify.annotations.Nullable;

/// The sessions of a broker with bridges that can share tunnels. Each event loop has its own, so
/// that a caller and its tunnels need no lock.
///
/// **Thread:** any. **Owns:** its tunnels.
final class BrokerSessions implements SharedBrokerTunnel.Owner {
  /// How long a connection can be without a tunnel.
  static final Duration PATIENCE = Duration.ofMinutes(1);

  /// A bridge is gone if the broker has met only others for so long.
  private static final int LOST_CHECKS = 5;

  /// How long connections look for another relay while theirs stops.
  private static final long OTHER_RELAY_TIMEOUT_MS = 800;

  private static final long TICK_MS = 200;
  private static final int TICKS_PER_CHECK = 5;

  /// The time between two tunnels that are to find a lost bridge among others.
  private static final int TICKS_PER_SEEK = 3;

  /// How long a session keeps more tunnels than it needs, or all of them through one relay.
  private static final int SURPLUS_CHECKS = 10;

  /// A tunnel that was opened just before a renewal is replaced so long before it expires.
  private static final Duration LAST_EXPIRY_MARGIN = Duration.ofSeconds(3);

  /// OPEN is sent after this time at the latest, so that the caller's first bytes travel with it.
  private static final long FIRST_BYTES_TIMEOUT_US = 500;

  private static final class Entry {
    final BrokerSession session;
    final Set<SharedBrokerTunnel> tunnels = new HashSet<>();

    /// Tunnels that have asked for this session, and wait for the answer. The session must stay:
    /// the bridge may continue it, and starts no connection number twice.
    final Set<SharedBrokerTunnel> greeting = new HashSet<>();

    /// The bridge stops, and takes no further connections.
    boolean stopping;

    /// How long other bridges were met, but not this one.
    int lostChecks;

    Entry(BrokerSession session) {
      this.session = session;
    }

    boolean takesCallers() {
      return !stopping && session.hasNumbers();
    }

    /// Whether its connections have no tunnel, or only one that retires.
    boolean needsTunnel() {
      return tunnels.isEmpty() && session.size() > 0;
    }

    boolean isUnused() {
      return !session.hasTunnel() && session.size() == 0 && greeting.isEmpty();
    }
  }

  /// The sessions of one event loop.
  ///
  /// **Thread:** this event loop, except the volatile fields.
  private final class Home {
    final EventLoop loop;
    final SequencedMap<SessionId, Entry> sessions = new LinkedHashMap<>();
    volatile boolean usable;
    volatile int missingTunnels = 1;
    volatile int openSessions;
    volatile boolean bridgeStops;
    final AtomicInteger callers = new AtomicInteger();
    private int wantedOwn;
    private int wantedOther;
    private boolean seeksLost;
    private int surplusChecks;
    private int ticks;
    private boolean started;

    Home(EventLoop loop) {
      this.loop = loop;
    }

    /// Its clock runs from the first tunnel on.
    void start() {
      if (!started) {
        started = true;
        loop.scheduleAtFixedRate(this::tick, TICK_MS, TICK_MS, TimeUnit.MILLISECONDS);
      }
    }

    void begin(Call call) {
      if (!call.side().channel().isActive()) {
        return; // the caller has gone
      }
      Entry entry = newest();
      if (entry == null) {
        count();
        pool.connect(call);
        return;
      }
      BrokerSession session = entry.session;
      Connection connection = session.begin(call.request().toBytes());
      SharedSide.join(session, connection, call.side(), events::onClosed);
      loop.schedule(() -> session.flush(connection), FIRST_BYTES_TIMEOUT_US, TimeUnit.MICROSECONDS);
    }

    /// The session for new callers: the last one that has a tunnel.
    private @Nullable Entry newest() {
      return sessions.sequencedValues().reversed().stream()
          .filter(entry -> !entry.stopping && entry.session.canBegin())
          .findFirst()
          .orElse(null);
    }

    /// Updates what other threads may know.
    void count() {
      openSessions = sessions.size();
      List<Entry> current = sessions.values().stream().filter(Entry::takesCallers).toList();
      int openTunnels = current.stream().mapToInt(entry -> entry.tunnels.size()).sum();
      usable =
          current.stream()
                  .flatMap(entry -> entry.tunnels.stream())
                  .anyMatch(SharedTunnel::isCertified)
              || newest() != null; // also through a relay that stops
      int own = current.stream().mapToInt(entry -> entry.session.ownTunnels()).sum();
      // Several bridges can wait at a relay, so it can take some tunnels to find a certain one.
      boolean lost = sessions.values().stream().anyMatch(Entry::needsTunnel);
      bridgeStops =
          sessions.values().stream().anyMatch(entry -> entry.stopping && !entry.tunnels.isEmpty());
      int missing = bridges.tunnelsPerLoop() + own + wantedOwn + wantedOther - openTunnels;
      missingTunnels = lost && seeksLost ? Math.max(1, missing) : missing;
      callers.set(sessions.values().stream().mapToInt(entry -> entry.session.size()).sum());
    }

    void tick() {
      boolean checks = ++ticks % TICKS_PER_CHECK == 0;
      for (Entry entry : List.copyOf(sessions.values())) {
        entry.session.onTime(nowMs());
        if (checks) {
          check(entry);
        }
      }
      if (checks) {
        wantedOwn =
            sessions.values().stream()
                .filter(Entry::takesCallers)
                .mapToInt(entry -> entry.session.findLarge())
                .sum();
        retireSurplus();
        forgetLost();
      }
      boolean onlyOneRelay = bridges.tunnelsPerLoop() > 1 && addresses(loop).size() == 1;
      wantedOther = onlyOneRelay && ticks % (TICKS_PER_CHECK * SURPLUS_CHECKS) == 0 ? 1 : 0;
      sessions.values().removeIf(Entry::isUnused);
      seeksLost = ticks % TICKS_PER_SEEK == 0;
      count();
      if (checks || (seeksLost && missingTunnels > 0)) {
        pool.search(); // another event loop can need its first one
      }
      seeksLost = false; // else the next search would begin at once
    }

    private void check(Entry entry) {
      SharedTunnel.checkPaths(entry.tunnels);
      boolean isFinished = !entry.takesCallers() && entry.session.size() == 0;
      for (SharedBrokerTunnel tunnel : entry.tunnels) {
        if (isFinished || CertificateExpiry.isWithin(tunnel.channel(), LAST_EXPIRY_MARGIN)) {
          tunnel.retire();
        }
      }
    }

    private void forgetLost() {
      boolean meetsOthers = newest() != null;
      for (Entry entry : sessions.values()) {
        boolean isLost = !entry.session.hasTunnel() && meetsOthers; // it may use one that ends
        entry.lostChecks = isLost ? entry.lostChecks + 1 : 0;
        if (entry.lostChecks >= LOST_CHECKS) {
          entry.session.close();
        }
      }
    }

    private void retireSurplus() {
      int most = bridges.tunnelsPerLoop();
      boolean isSurplus =
          sessions.values().stream().anyMatch(entry -> entry.session.sharedTunnels() > most);
      surplusChecks = isSurplus ? surplusChecks + 1 : 0;
      if (surplusChecks >= SURPLUS_CHECKS) {
        surplusChecks = 0;
        for (Entry entry : sessions.values()) {
          for (int i = entry.session.sharedTunnels(); i > most; i--) {
            retireOne(entry);
          }
        }
      }
    }

    /// Ends one of those tunnels that lead through the same relay as others.
    private void retireOne(Entry entry) {
      List<SharedBrokerTunnel> shared =
          entry.tunnels.stream().filter(tunnel -> entry.session.isShared(tunnel.tunnel())).toList();
      List<SocketAddress> relays =
          shared.stream().map(tunnel -> tunnel.channel().remoteAddress()).toList();
      shared.stream()
          .max(
              Comparator.comparingInt(
                  tunnel -> Collections.frequency(relays, tunnel.channel().remoteAddress())))
          .ifPresent(tunnel -> entry.session.retire(tunnel.tunnel()));
    }
  }

  private final TunnelPool pool;
  private final Bridges bridges;
  private final EventRecord events;
  private final List<Home> homes = new ArrayList<>();
  private final PeerBudget budget = new PeerBudget(MemoryBudget.ofProcess(), Integer.MAX_VALUE);

  /// All tunnels with their sessions, also those that retire.
  private final Map<SharedBrokerTunnel, Entry> open = new ConcurrentHashMap<>();

  /// Those that lead through a relay that stops.
  private final Set<SharedBrokerTunnel> leaving = ConcurrentHashMap.newKeySet();

  /// @param pool opens the tunnels, and keeps callers that have to wait for one
  BrokerSessions(TunnelPool pool, Bridges bridges, EventLoopGroup loops, EventRecord events) {
    this.pool = pool;
    this.bridges = bridges;
    this.events = events;
    for (EventExecutor loop : loops) {
      homes.add(new Home((EventLoop) loop));
    }
  }

  /// The clock of all sessions.
  static long nowMs() {
    return TimeUnit.NANOSECONDS.toMillis(System.nanoTime());
  }

  private Home homeOf(SharedBrokerTunnel tunnel) {
    EventLoop loop = tunnel.channel().eventLoop();
    return homes.stream().filter(home -> home.loop.equals(loop)).findAny().orElseThrow();
  }

  /// Whether callers can be connected here.
  boolean isUsable() {
    return homes.stream().anyMatch(home -> home.usable);
  }

  /// Whether a bridge takes no more callers, but still serves some.
  boolean isBridgeStopping() {
    return homes.stream().anyMatch(home -> home.bridgeStops);
  }

  /// The number of sessions. Each event loop has its own.
  int size() {
    return homes.stream().mapToInt(home -> home.openSessions).sum();
  }

  /// See [MemoryBudget#connections].
  int connections() {
    return budget.connections();
  }

  void connect(Call call) {
    Home home =
        homes.stream()
            .filter(each -> each.usable)
            .min(Comparator.comparingInt(each -> each.callers.get()))
            .orElse(homes.getFirst());
    home.callers.incrementAndGet(); // an estimate until the next tick
    call.side().moveTo(home.loop, () -> home.begin(call));
  }

  /// The event loops that need a tunnel, one entry for each missing tunnel. A quiet broker uses one
  /// event loop, and those that still have connections.
  ///
  /// @param atLeast connections for which there should be a tunnel
  List<EventLoop> missing(int atLeast) {
    int wanted = Math.max(atLeast, homes.stream().mapToInt(home -> home.callers.get()).sum());
    List<EventLoop> missing = new ArrayList<>();
    for (Home home : homes) {
      boolean isUsed = homes.indexOf(home) < wanted || home.callers.get() > 0;
      for (int i = 0; isUsed && i < home.missingTunnels; i++) {
        missing.add(home.loop);
      }
    }
    return missing;
  }

  /// The addresses to which the tunnels of an event loop lead.
  Set<SocketAddress> addresses(EventLoop loop) {
    return open.keySet().stream()
        .map(SharedBrokerTunnel::channel)
        .filter(channel -> channel.eventLoop().equals(loop))
        .map(Channel::remoteAddress)
        .collect(Collectors.toSet());
  }

  List<Channel> channels() {
    return open.keySet().stream().map(SharedBrokerTunnel::channel).toList();
  }

  // ---- tunnels, each on its event loop

  @Override
  public Collection<SessionId> wanted(SharedBrokerTunnel tunnel) {
    List<SessionId> wanted = new ArrayList<>(); // the bridge continues the first one that it knows
    List<SessionId> others = new ArrayList<>();
    homeOf(tunnel)
        .sessions
        .reversed()
        .forEach(
            (id, entry) -> {
              if (entry.needsTunnel() || entry.session.hasNumbers()) {
                (entry.needsTunnel() ? wanted : others).add(id);
                entry.greeting.add(tunnel);
              }
            });
    wanted.addAll(others);
    return wanted;
  }

  @Override
  public BrokerSession onHello(SharedBrokerTunnel tunnel, SessionId id, boolean continues)
      throws ProtocolException {
    Home home = homeOf(tunnel);
    home.start();
    home.sessions.values().forEach(each -> each.greeting.remove(tunnel));
    Entry entry = home.sessions.get(id);
    if (continues != (entry != null)) {
      throw new ProtocolException("the bridge named a wrong session in its HELLO");
    }
    if (entry == null) {
      entry =
          new Entry(
              new BrokerSession(
                  PATIENCE.toMillis(), nowMs(), budget, events.moves(), events::onProblem));
      home.sessions.put(id, entry);
    }
    entry.tunnels.add(tunnel);
    open.put(tunnel, entry);
    tunnel.chargeTo(budget);
    home.count();
    return entry.session;
  }

  @Override
  public void onClose(SharedBrokerTunnel tunnel, boolean relayStops) {
    Home home = homeOf(tunnel);
    if (relayStops && leaving.add(tunnel)) {
      home.loop.schedule(() -> leave(tunnel), OTHER_RELAY_TIMEOUT_MS, TimeUnit.MILLISECONDS);
    }
    for (Entry entry : home.sessions.values()) {
      if (entry.tunnels.remove(tunnel)) {
        entry.session.retire(tunnel.tunnel());
      }
    }
    home.count();
    pool.search();
  }

  /// A relay has rejected a search because it stops. If it is the only relay, this closes the
  /// tunnels through it at once: it can restart only when they are closed.
  void onDraining() {
    if (bridges.tunnelsPerLoop() == 1) {
      leaving.forEach(tunnel -> homeOf(tunnel).loop.execute(() -> leave(tunnel)));
    }
  }

  private void leave(SharedBrokerTunnel tunnel) {
    leaving.remove(tunnel);
    if (tunnel.channel().isActive()) {
      events.losses().onEnd(tunnel, "the relay stops");
      tunnel.close();
    }
  }

  @Override
  public void onStop(SharedBrokerTunnel tunnel) {
    Entry entry = open.get(tunnel);
    if (entry != null) {
      entry.stopping = true;
    }
    homeOf(tunnel).count();
    pool.search();
  }

  @Override
  public void onQuit(SharedBrokerTunnel tunnel) {
    Entry entry = open.get(tunnel);
    if (entry != null) {
      entry.session.close();
      entry.stopping = true;
    }
    tunnel.channel().close();
  }

  @Override
  public void onEnd(SharedBrokerTunnel tunnel) {
    events.losses().onEnd(tunnel);
    open.remove(tunnel);
    Home home = homeOf(tunnel);
    home.sessions.values().forEach(entry -> entry.tunnels.remove(tunnel));
    home.sessions.values().forEach(entry -> entry.greeting.remove(tunnel));
    if (tunnel.failure() != null) {
      bridges.onLost(tunnel.channel().remoteAddress());
    }
    events.onTunnelEnd(tunnel.failure());
    home.count();
    pool.search();
  }

  /// Lets the connections of tunnels continue in new ones if a certificate expires soon.
  void retireExpiring() {
    open.keySet().stream()
        .filter(tunnel -> EndToEndTls.isExpiring(tunnel.channel()))
        .forEach(tunnel -> tunnel.retire(false));
  }

  /// Ends all sessions with their connections.
  void close() {
    events.losses().stop();
    List<Channel> closing = channels();
    open.keySet().forEach(SharedBrokerTunnel::quit);
    EndpointLoops.awaitClosed(closing);
    for (Home home : homes) {
      if (home.openSessions > 0) {
        home.loop.execute(() -> home.sessions.values().forEach(entry -> entry.session.close()));
      }
    }
  }
}
