package org.beaconrelay.endpoint;

import io.netty.channel.Channel;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.beaconrelay.endpoint.PeerStatus.State;
import org.beaconrelay.endpoint.tunnel.BrokerTunnel;
import org.beaconrelay.endpoint.tunnel.Call;
import org.beaconrelay.endpoint.tunnel.OpenedTunnel;
import org.beaconrelay.endpoint.tunnel.RefuseReason;
import org.beaconrelay.endpoint.tunnel.SharedBrokerTunnel;
import org.jspecify.annotations.Nullable;

/// The tunnels of a broker. Those that connections share are in [BrokerSessions].
///
/// A bridge of an earlier version needs a tunnel for each connection. For such a bridge, the pool
/// keeps as many as the busiest moment of the last minutes needed, and a few more, so that a caller
/// rarely waits for a handshake.
///
/// **Thread:** any. **Owns:** its tunnels, and a virtual thread for each that is being opened.
final class TunnelPool implements BrokerTunnel.Owner {
  /// The time between two checks. Two or three find out that the host of a bridge is gone, if its
  /// tunnels are not shared.
  private static final Duration CHECK_INTERVAL = Duration.ofSeconds(5);

  /// How long a caller waits for the next bridge while one stops. That one can take its whole drain
  /// timeout.
  private static final long SUCCESSOR_TIMEOUT_S = 5;

  /// A caller for which no tunnel was free.
  ///
  /// @param sinceNs when it came, by [System#nanoTime]
  private record Waiting(Call call, long sinceNs) {}

  private final Bridges bridges;
  private final EventLoopGroup loops;
  private final Broker.Settings settings;
  private final EventRecord events;
  private final RecentPeak busiest = new RecentPeak();
  private final Set<BrokerTunnel> open = new HashSet<>();
  private final Deque<BrokerTunnel> idle = new ArrayDeque<>();
  private final Deque<Waiting> callers = new ArrayDeque<>();
  private final Map<Thread, EventLoop> searches = new HashMap<>();
  private final Thread keeper;
  private final Reachability bridge;
  private final BrokerSessions sessions;

  /// Whether the last bridge that was found cannot share tunnels.
  private boolean oneEach;

  private boolean closed;

  /// @param shares whether tunnels can be shared
  TunnelPool(
      Bridges bridges,
      EventLoopGroup loops,
      Broker.Settings settings,
      EventRecord events,
      boolean shares) {
    this.oneEach = !shares;
    this.bridges = bridges;
    this.loops = loops;
    this.settings = settings;
    this.events = events;
    this.bridge = bridges.reachability();
    this.sessions = new BrokerSessions(this, bridges, loops, events);
    this.keeper = Thread.ofVirtual().name("beacon-broker-tunnels").unstarted(this::keepChecking);
  }

  void start() {
    keeper.start();
    search();
  }

  // ---- callers

  /// Connects a caller through an idle tunnel, or as soon as there is one.
  void connect(Call call) {
    if (sessions.isUsable()) {
      sessions.connect(call);
      return;
    }
    BrokerTunnel tunnel = takeIdle();
    if (tunnel == null) {
      call.side().moveTo(loops.next(), () -> await(call));
    } else {
      tunnel.begin(call);
    }
    search();
  }

  private synchronized @Nullable BrokerTunnel takeIdle() {
    busiest.record(open.size() - idle.size() + 1);
    return idle.pollLast(); // the one that was used last is the least likely to be dead
  }

  private void await(Call call) {
    BrokerTunnel tunnel;
    Waiting waiting = new Waiting(call, System.nanoTime());
    synchronized (this) {
      tunnel = idle.pollLast();
      if (tunnel == null) {
        callers.add(waiting);
        busiest.record(open.size() + callers.size());
        if (sessions.isBridgeStopping()) {
          loops.next().schedule(() -> giveUp(waiting), SUCCESSOR_TIMEOUT_S, TimeUnit.SECONDS);
        }
      }
    }
    if (tunnel != null) {
      tunnel.begin(call);
    } else if (sessions.isUsable()) {
      useSessions(); // there is a tunnel since the caller has come
    }
    search();
  }

  @Override
  public void onNotStarted(Call call) {
    connect(call);
  }

  @Override
  public void onIdle(BrokerTunnel tunnel) {
    Waiting next;
    synchronized (this) {
      if (closed) {
        tunnel.retire();
        return;
      }
      next = callers.poll();
      if (next == null) {
        idle.addLast(tunnel);
      }
    }
    if (next != null) {
      tunnel.begin(next.call());
    }
  }

  @Override
  public void onRefused(RefuseReason reason) {
    events.onClosed(reason);
  }

  @Override
  public void onProblem(String problem) {
    events.onProblem(problem);
  }

  // ---- new tunnels

  /// Starts as many searches as tunnels are missing.
  synchronized void search() {
    if (oneEach) {
      int missing = callers.size() + Math.max(0, settings.ready() - idle.size());
      int room = settings.maxConnections() + settings.ready() - open.size();
      while (!closed && searches.size() < Math.min(missing, room)) {
        search(loops.next());
      }
    } else {
      int atLeast = callers.size() + Math.min(settings.ready(), 1);
      List<EventLoop> missing = sessions.missing(atLeast);
      // A second tunnel for one loop could take the last one that the bridge allows.
      List<EventLoop> unsought = new ArrayList<>(missing);
      searches.values().forEach(unsought::remove);
      while (!closed && searches.size() < missing.size()) {
        search(unsought.removeFirst());
      }
    }
  }

  private void search(EventLoop loop) {
    Thread search = Thread.ofVirtual().name("beacon-broker-search").unstarted(() -> open(loop));
    searches.put(search, loop);
    search.start();
  }

  private void open(EventLoop loop) {
    long startNs = System.nanoTime();
    try {
      OpenedTunnel found = new BridgeSearch(bridges, loop, this, sessions, null).find();
      bridge.onLinkOpened(found.channel());
      switch (found) {
        case BrokerTunnel tunnel -> {
          addSingle(tunnel);
          search(); // every other caller needs a tunnel, too
        }
        case SharedBrokerTunnel _ -> {
          synchronized (this) {
            searches.remove(Thread.currentThread());
            oneEach = false;
          }
          useSessions();
          search();
        }
      }
    } catch (IOException e) {
      fail(startNs, e);
    } catch (RuntimeException e) { // else the callers would wait for a search that has ended
      fail(startNs, new IOException(ErrorText.of(e), e));
    }
  }

  private void addSingle(BrokerTunnel tunnel) {
    synchronized (this) {
      searches.remove(Thread.currentThread());
      open.add(tunnel);
      oneEach = true;
    }
    if (tunnel.channel().isActive()) {
      onIdle(tunnel);
    } else {
      onEnd(tunnel);
    }
  }

  /// Connects the callers that have waited for a tunnel.
  private void useSessions() {
    List<Waiting> waiting;
    synchronized (this) {
      waiting = List.copyOf(callers);
      callers.clear();
    }
    waiting.forEach(caller -> sessions.connect(caller.call()));
  }

  /// Resets the callers that a failed search was for. If there is none, the next check starts
  /// another search.
  private void fail(long startNs, IOException failure) {
    List<Waiting> late = new ArrayList<>();
    synchronized (this) {
      searches.remove(Thread.currentThread());
      if (closed) {
        return;
      }
      Waiting caller = takeLastBefore(startNs);
      while (caller != null) {
        late.add(caller);
        caller = oneEach ? null : takeLastBefore(startNs);
      }
    }
    String problem = ErrorText.of(failure);
    // While a broker enrols, the search for that knows more.
    if (!bridges.enrols() || bridge.status().state() == State.UNTRIED) {
      bridge.onFailure(failure instanceof NoBridgeException ? NoBridgeException.STATE : problem);
    }
    for (Waiting caller : late) {
      caller.call().side().reset();
      events.onClosed(CallerRefusal.NO_BRIDGE, problem);
    }
  }

  private void giveUp(Waiting caller) {
    boolean waits;
    synchronized (this) {
      waits = callers.remove(caller);
    }
    if (waits) {
      caller.call().side().reset();
      events.onClosed(
          CallerRefusal.NO_BRIDGE,
          "the bridge stops, and there was no other one within %d s"
              .formatted(SUCCESSOR_TIMEOUT_S));
    }
  }

  private @Nullable Waiting takeLastBefore(long startNs) {
    Iterator<Waiting> latestFirst = callers.descendingIterator();
    while (latestFirst.hasNext()) {
      Waiting caller = latestFirst.next();
      if (startNs - caller.sinceNs() >= 0) {
        latestFirst.remove();
        return caller;
      }
    }
    return null;
  }

  synchronized List<Channel> channels() {
    return Stream.concat(open.stream().map(BrokerTunnel::channel), sessions.channels().stream())
        .toList();
  }

  /// The number of connections in shared tunnels.
  int sharedConnections() {
    return sessions.connections();
  }

  int sessions() {
    return sessions.size();
  }

  // ---- old tunnels

  private void keepChecking() {
    try {
      while (true) {
        Thread.sleep(CHECK_INTERVAL);
        check();
        search();
        bridge.reportNews();
        bridges.relays().reportNews();
      }
    } catch (InterruptedException e) {
      // Closed.
    }
  }

  private synchronized void check() {
    int wanted = oneEach ? busiest.highest() + settings.ready() : 0;
    while (open.size() > wanted && !idle.isEmpty()) {
      BrokerTunnel surplus = idle.removeFirst();
      open.remove(surplus);
      surplus.retire();
    }
    open.forEach(BrokerTunnel::check);
    open.stream()
        .filter(tunnel -> EndToEndTls.isExpiring(tunnel.channel()))
        .forEach(BrokerTunnel::retire);
    sessions.retireExpiring();
    busiest.next(open.size() - idle.size());
  }

  @Override
  public void onEnd(BrokerTunnel tunnel) {
    boolean wasOpen;
    synchronized (this) {
      wasOpen = open.remove(tunnel);
      idle.remove(tunnel);
    }
    if (wasOpen) {
      events.onTunnelEnd(tunnel.failure());
    }
    search();
  }

  /// Ends idle tunnels at once, and the others after their current connection. Returns when no new
  /// tunnel can open.
  void close() {
    List<Thread> ending;
    synchronized (this) {
      closed = true;
      ending = List.copyOf(searches.keySet());
      callers.forEach(caller -> caller.call().side().reset());
      callers.clear();
      open.forEach(BrokerTunnel::retire);
    }
    keeper.interrupt();
    Waits.stop(ending);
    sessions.close();
  }
}
