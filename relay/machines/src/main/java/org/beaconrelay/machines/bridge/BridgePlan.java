package org.beaconrelay.machines.bridge;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.random.RandomGenerator;
import org.beaconrelay.machines.Alarm;
import org.beaconrelay.machines.Events;
import org.beaconrelay.machines.Loop;
import org.beaconrelay.machines.Route;
import org.beaconrelay.machines.Timeouts;
import org.beaconrelay.machines.UntrustedRelays;
import org.beaconrelay.machines.session.MemoryBudget;
import org.beaconrelay.machines.session.PeerBudget;
import org.beaconrelay.machines.tunnel.AcceptedTunnel;
import org.beaconrelay.machines.tunnel.DeniedException;
import org.beaconrelay.machines.tunnel.DenyReason;
import org.beaconrelay.machines.tunnel.SecuredLink;
import org.beaconrelay.machines.tunnel.ServiceOffer;
import org.beaconrelay.machines.tunnel.SessionId;

/// The top-level state machine of a bridge. It passes each event to the part that it concerns, and
/// acts on that part's answer. `reconcile` then decides at which relays links wait. The package's
/// comment lists the parts.
///
/// **Thread:** the first loop, except where a method says otherwise.
public final class BridgePlan {
  /// The stages of a bridge's shutdown.
  private enum Phase {
    SERVING,
    /// The bridge takes no more callers. Open connections continue.
    STOPPING,
    CLOSED
  }

  /// The relay and bridge CA of a [LinkPool].
  private record PoolKey(Route route, int authority) {}

  private final Loop loop;
  private final BridgeLimits limits;
  private final BridgeCommands commands;
  private final Events events;
  private final MemoryBudget memory;
  private final RandomGenerator random;
  private final OpenTunnels tunnels;
  private final Sessions sessions;
  private final AccessChecks checks;
  private final ServiceCalls calls;
  private final ConnectionQueue queue;
  private final WithdrawnServices withdrawn;
  private final OutdatedTunnels outdated;
  private final BridgeNotices notices;
  private final DialSpread spread = new DialSpread();
  private final FleetNotices fleetNotices;
  private final UntrustedRelays untrusted;
  private final PoolEvents poolEvents = new PoolEvents();
  private final PeerEvents peerEvents = new PeerEvents();
  private final Alarm alarm;
  private final Alarm sweepAlarm;
  private final Map<PoolKey, LinkPool> pools = new LinkedHashMap<>();
  private List<? extends Route> routes = List.of();
  private Phase phase = Phase.SERVING;

  /// When to replace the oldest waiting links next, because connections need a tunnel.
  private long renewalMs = Alarm.NEVER;

  private long renewedMs = Alarm.LONG_AGO;

  /// The end of the pause in which the bridge keeps no waiting links: see [#stepAside].
  private long asideUntilMs = Alarm.LONG_AGO;

  /// The bridge has no services until [#useServices].
  ///
  /// @param loops all event loops of the bridge
  /// @param memory for the buffers of all connections
  /// @param random must be secure: the ids of sessions are secrets
  public BridgePlan(
      List<? extends Loop> loops,
      BridgeLimits limits,
      BridgeCommands commands,
      Events events,
      AccessListener listener,
      MemoryBudget memory,
      RandomGenerator random) {
    this.loop = loops.getFirst();
    this.limits = limits;
    this.commands = commands;
    this.events = events;
    this.memory = memory;
    this.random = random;
    this.alarm = new Alarm(loop, this::reconcile);
    this.sweepAlarm = new Alarm(loop, this::sweep);
    this.tunnels =
        new OpenTunnels(loop, limits, this::newBudget, events, () -> reconcile(loop.nowMs()));
    this.sessions = new Sessions(loops, limits, events, random, () -> reconcile(loop.nowMs()));
    this.checks = new AccessChecks(loop, limits, commands, events, listener, tunnels, sessions);
    this.calls = new ServiceCalls(loop, events, listener);
    this.queue = new ConnectionQueue(loop, events, calls, tunnels::brokers, this::onRoomChanged);
    this.withdrawn = new WithdrawnServices(loop, events, queue::entries);
    this.outdated = new OutdatedTunnels(loop, tunnels, sessions::count, spread, events);
    this.notices = new BridgeNotices(loop, tunnels, queue);
    this.fleetNotices = new FleetNotices(sessions, limits, spread);
    this.untrusted = new UntrustedRelays(events);
  }

  private PeerBudget newBudget() {
    return new PeerBudget(memory, queue::maxOfOneBroker);
  }

  // ---- figures

  /// The connections to services. Any thread.
  public int openConnections() {
    return queue.open();
  }

  /// The connections to services, and those that wait for DNS. Any thread.
  public int unfinishedConnections() {
    return queue.unfinished();
  }

  /// The sessions with tunnels or connections. Any thread.
  public int sessions() {
    return sessions.inUse();
  }

  /// Whether nothing is left to do after [#stop]. The end of an answer may still be in flight after
  /// the service has closed its socket. Any thread.
  public boolean isDrained() {
    return queue.open() == 0 && memory.connections() == 0 && tunnels.count() == 0;
  }

  // ---- events

  /// Keeps waiting links at these relays, and at no others. Any thread.
  public void onRoutes(List<? extends Route> next) {
    loop.execute(
        () -> {
          routes = next;
          reconcile(loop.nowMs());
        });
  }

  /// The pins or CAs for the relays may have changed. Any thread.
  public void onTrust() {
    loop.execute(
        () -> {
          untrusted.forgetAll();
          poolEvents.onDialsAllowed();
        });
  }

  /// Connects new callers to these services, and to no others.
  ///
  /// @param drainTimeout see [WithdrawnServices#onTable]
  /// @return the number of open connections that are left without access
  public int useServices(ServiceTable<?> table, Duration drainTimeout) {
    calls.use(table);
    queue.onTable(table);
    int withoutAccess = withdrawn.onTable(table, drainTimeout);
    notices.onTable(table);
    tunnels.all().forEach(outdated::check);
    return withoutAccess;
  }

  /// A service can be reached again, or no longer. Any thread.
  public void onService(String name, boolean isReachable) {
    loop.execute(() -> notices.onService(name, isReachable));
  }

  /// See [AccessChecks#checkAll].
  public void checkAccess(Runnable onDone) {
    checks.checkAll(onDone);
  }

  /// Takes no more callers. Open connections continue. Idempotent.
  public void stop() {
    if (phase == Phase.SERVING) {
      phase = Phase.STOPPING;
      sessions.stop(loop.nowMs() + Timeouts.STOP_MS);
      tunnels.all().stream().filter(TunnelPeer::isAdmitted).forEach(peer -> peer.tunnel().stop());
      reconcile(loop.nowMs());
    }
  }

  /// See [LocalSocket#resetWhenQuiet].
  public void resetQuiet(Duration time) {
    queue.legs().forEach(local -> local.socket().execute(() -> local.resetWhenQuiet(time)));
  }

  /// Ends all sessions with their connections, and closes the waiting links.
  public void close() {
    phase = Phase.CLOSED;
    queue.close();
    sessions.close();
    tunnels.all().stream().filter(peer -> peer.session == null).forEach(TunnelPeer::close);
    reconcile(loop.nowMs());
  }

  // ---- from a paired link to a connection

  /// The plan's handlers for the events of its [LinkPool]s. They run on the loop of the plan,
  /// except where a method says otherwise.
  final class PoolEvents {
    /// Any thread.
    TunnelPeer newPeer(SecuredLink link, int authority, Credentials broker) {
      return new TunnelPeer(
          link, authority, broker, calls::table, queue::maxOfOneBroker, limits, loop, peerEvents);
    }

    void onTunnel(TunnelPeer peer, AcceptedTunnel tunnel) {
      peer.tunnel = tunnel;
      if (phase == Phase.CLOSED) {
        peer.close();
      } else if (tunnels.add(peer)) {
        sweepAlarm.addDeadline(loop.nowMs() + Timeouts.SWEEP_MS);
        checks.add(peer);
        reconcile(loop.nowMs());
      } else {
        onRejected(
            peer.credentials().enrols()
                ? "too many enrolments use its invitation at the same time"
                : "it has too many tunnels. "
                    + (tunnels.areFull()
                        ? "The bridge is full: see --max-tunnels"
                        : BrokerQuota.ADVICE));
        peer.reset();
      }
    }

    /// A link was paired, but gets no tunnel.
    ///
    /// @param problem a line for the operator
    void onRejected(String problem) {
      events.onDecision(() -> "closes a paired link: " + problem);
      if (phase == Phase.SERVING) {
        events.onProblem(problem);
      }
    }

    /// A broker has proved itself. [#onTunnel] follows.
    ///
    /// @param hasQueued whether it was already waiting when the link arrived
    void onSecured(boolean hasQueued) {
      spread.onTunnel(hasQueued, loop.nowMs());
    }

    /// A link has ended while it waited.
    void onLinkLost() {
      tunnels.onRelayLost();
    }

    void onDraining(Route relay) {
      tunnels.onDraining(relay);
    }

    /// [UntrustedRelays] no longer holds back the dials of this relay's pools.
    void onDialsAllowed() {
      pools.values().forEach(LinkPool::resume);
    }
  }

  /// The plan's handlers for the events of its [TunnelPeer]s. They run on the loop of the plan,
  /// except where a method says otherwise.
  final class PeerEvents {
    void onAllowed(TunnelPeer peer, String name, ServiceRights rights) {
      boolean isAdmittedNow = peer.access.onAllowed(name, rights);
      if (peer.isAdmitted() && !peer.credentials().enrols()) {
        queue.endForbidden(peer); // also at admission: its connections can outlive their tunnel
      }
      checks.onChecked(peer);
      if (isAdmittedNow) {
        sendServices(peer);
      } else {
        outdated.check(peer);
      }
    }

    void onDenied(TunnelPeer peer, DeniedException denial) {
      checks.onDenied(peer, denial);
      checks.onChecked(peer);
    }

    void onCheckFailed(TunnelPeer peer, String why) {
      if (peer.access.onCheckFailed()) {
        poolEvents.onRejected("cannot check its certificate: " + why);
        peer.close();
      } else {
        events.onProblem("cannot check the certificate of a broker: " + why);
      }
    }

    /// @param wanted the sessions that the broker asks to continue
    void onHello(TunnelPeer peer, List<SessionId> wanted) {
      if (!peer.isAdmitted() || phase == Phase.CLOSED || !tunnels.isOpen(peer)) {
        peer.close();
        return;
      }
      Sessions.Row session = sessions.find(peer, wanted);
      if (!tunnels.assignPlace(peer, session)) {
        turnAway(peer);
        return;
      }
      sessions.join(peer, session);
      if (!sessions.wasAwaited(peer)) {
        stepAside();
      }
    }

    void onOpen(TunnelPeer.Request request, boolean isAfterStop) {
      if (isAfterStop) {
        events.onProblem(
            "refused a connection of %s: this process takes no new connections"
                .formatted(request.peer()));
        calls.refuse(request, Refusal.STOPPING);
      } else if (calls.checkAccess(request) && phase != Phase.CLOSED) {
        if (!request.peer().access.services().has(request.open().service())) {
          outdated.hurry(request.peer());
        }
        queue.add(request, loop.nowMs()); // after close, the tunnel ends without an answer
      }
    }

    /// Too many requests of one tunnel wait for the loop of the plan. Any thread.
    void onFlood(TunnelPeer.Request request) {
      calls.refuse(request, Refusal.TOO_MANY);
    }

    /// The broker has another bridge for its queued connections to these services.
    void onRoomElsewhere(TunnelPeer peer, ServiceOffer services) {
      queue.withdraw(peer, services);
    }
  }

  private void turnAway(TunnelPeer peer) {
    peer.access.onDenied();
    events.onDecision(() -> "turns %s away: the bridge is full".formatted(peer));
    events.onProblem(
        ("turned a broker away: %d tunnels are open or expected back, and the rest of"
                + " --max-tunnels %d is reserved for their brokers. Give this bridge more memory"
                + " and file descriptors")
            .formatted(limits.tunnels().withoutReserve(), limits.tunnels().max()));
    peer.tunnel().deny(DenyReason.FULL);
  }

  /// Tells an admitted broker what it can reach.
  private void sendServices(TunnelPeer peer) {
    boolean enrols = peer.credentials().enrols();
    ServiceOffer services = peer.access.services();
    events.onDecision(
        () ->
            "admits %s through %s: %s"
                .formatted(
                    peer, peer.link.route().name(), enrols ? "only to enrol" : describe(services)));
    peer.tunnel().offer(enrols ? ServiceOffer.ENROLMENT : services);
    notices.tell(peer);
    fleetNotices.tell(peer);
    // A bridge that stops still enrols: its links can be the newest at a relay for a minute.
    if (phase != Phase.SERVING && !enrols) {
      peer.tunnel().stop(); // after SERVICES, which must be the first frame, and before HELLO
    }
  }

  private static String describe(ServiceOffer services) {
    return services.names().isEmpty() ? "no service" : "services: " + services;
  }

  private void onRoomChanged() {
    notices.onChange();
  }

  private void sweep(long nowMs) {
    tunnels.sweep(queue::hasConnectionsOf);
    queue.sweep(nowMs);
    notices.onChange();
    tunnels.all().forEach(fleetNotices::tell);
    if (tunnels.brokers() > 0) {
      sweepAlarm.addDeadline(nowMs + Timeouts.SWEEP_MS);
    }
  }

  // ---- reconciling the waiting links

  /// Closes the waiting links of a stopping bridge for a moment, because it has met a broker that
  /// does not need it. A relay pairs the newest link, so a broker that dials without a tag would
  /// meet this bridge again and again. The links stay away for at most half of the time.
  private void stepAside() {
    long nowMs = loop.nowMs();
    if (phase == Phase.STOPPING && nowMs >= asideUntilMs + Timeouts.STEP_ASIDE_MS) {
      asideUntilMs = nowMs + Timeouts.STEP_ASIDE_MS;
      reconcile(nowMs);
    }
  }

  private void reconcile(long nowMs) {
    Set<PoolKey> wanted = new LinkedHashSet<>();
    boolean needsTunnel = false;
    for (int authority = 0; authority < limits.authorities(); authority++) {
      boolean isNeeded = sessions.needTunnel(authority);
      needsTunnel |= isNeeded;
      // A bridge that takes no more callers is only needed by connections without a tunnel.
      boolean isWanted =
          phase == Phase.SERVING || (phase == Phase.STOPPING && isNeeded && nowMs >= asideUntilMs);
      if (isWanted && !tunnels.areAtLimit()) {
        for (Route route : routes) {
          wanted.add(new PoolKey(route, authority));
        }
      }
    }
    pools.forEach(
        (key, pool) -> {
          if (!wanted.contains(key)) {
            pool.stop();
          }
        });
    pools.keySet().retainAll(wanted);
    for (PoolKey key : wanted) {
      pools.computeIfAbsent(
          key,
          _ ->
              new LinkPool(
                  key.route(),
                  key.authority(),
                  loop,
                  limits,
                  commands,
                  events,
                  random,
                  untrusted,
                  poolEvents));
    }

    if (nowMs >= renewalMs) {
      renewalMs = Alarm.NEVER;
      pools.values().stream()
          .filter(pool -> sessions.needNewLink(pool.authority, renewedMs))
          .forEach(LinkPool::renewOldest);
      renewedMs = nowMs;
    }
    renewalMs = needsTunnel ? Math.min(renewalMs, nowMs + Timeouts.LINK_RENEWAL_MS) : Alarm.NEVER;
    alarm.addDeadline(nowMs < asideUntilMs ? asideUntilMs : renewalMs);
  }
}
