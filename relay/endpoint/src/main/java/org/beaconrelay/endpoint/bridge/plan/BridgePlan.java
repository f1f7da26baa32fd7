package org.beaconrelay.endpoint.bridge.plan;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.random.RandomGenerator;
import org.beaconrelay.endpoint.machine.Alarm;
import org.beaconrelay.endpoint.machine.Events;
import org.beaconrelay.endpoint.machine.Loop;
import org.beaconrelay.endpoint.machine.ResetReason;
import org.beaconrelay.endpoint.machine.Route;
import org.beaconrelay.endpoint.machine.Timeouts;
import org.beaconrelay.endpoint.session.MemoryBudget;
import org.beaconrelay.endpoint.tunnel.Answer;
import org.beaconrelay.endpoint.tunnel.OpenRequest;
import org.beaconrelay.endpoint.tunnel.ServiceOffer;
import org.jspecify.annotations.Nullable;

/// Decides what a bridge does. Each event changes a table: a [LinkPool], the [Guests], the
/// [Sessions] or the [Rooms]. Then `reconcile` compares the wanted links with the existing ones.
///
/// **Thread:** the first loop, except where a method says otherwise.
public final class BridgePlan {
  private enum Phase {
    SERVING,
    /// The bridge takes no more callers. Open connections continue.
    STOPPING,
    CLOSED
  }

  private record PoolKey(Route route, int authority) {}

  final Loop loop;
  final BridgeLimits limits;
  final BridgeCommands commands;
  final Events events;
  final Accesses accesses;
  final Guests guests;
  final Sessions sessions;
  final Rooms rooms;
  final Notices notices;
  private final ServiceOffer offer;
  private final MemoryBudget memory;
  private final RandomGenerator random;
  private final Alarm alarm;
  private final Map<PoolKey, LinkPool> pools = new LinkedHashMap<>();
  private List<? extends Route> routes = List.of();
  private Phase phase = Phase.SERVING;
  private long stopDueMs = Alarm.NEVER;

  /// When to replace the oldest waiting links next, because connections need a tunnel.
  private long renewalMs = Alarm.NEVER;

  /// See [#stepAside].
  private long asideUntilMs = Alarm.LONG_AGO;

  /// @param loops all event loops of the bridge
  /// @param offer all its services
  /// @param memory for the buffers of all connections
  /// @param random must be secure: the ids of sessions are secrets
  public BridgePlan(
      List<? extends Loop> loops,
      BridgeLimits limits,
      ServiceOffer offer,
      BridgeCommands commands,
      Events events,
      Accesses accesses,
      MemoryBudget memory,
      RandomGenerator random) {
    this.loop = loops.getFirst();
    this.limits = limits;
    this.commands = commands;
    this.events = events;
    this.accesses = accesses;
    this.offer = offer;
    this.memory = memory;
    this.random = random;
    this.alarm = new Alarm(loop, this::reconcile);
    this.guests = new Guests(this, offer, memory);
    this.sessions = new Sessions(this, loops, random);
    this.rooms = new Rooms(this);
    this.notices = new Notices(this);
  }

  // ---- figures

  /// The connections to services. Any thread.
  public int openConnections() {
    return rooms.open();
  }

  /// The sessions with tunnels or connections. Any thread.
  public int sessions() {
    return sessions.inUse();
  }

  /// Whether nothing is left to do after [#stop]. The end of an answer may still be in flight after
  /// the service has closed its socket. Any thread.
  public boolean isDrained() {
    return rooms.open() == 0 && memory.connections() == 0 && guests.count() == 0;
  }

  // ---- events

  /// Keeps waiting links at these relays, and at no others. Any thread.
  public void onRoutes(List<? extends Route> next) {
    post(() -> routes = next);
  }

  /// A service can be reached again, or no longer. Any thread.
  public void onService(String name, boolean isReachable) {
    loop.execute(() -> notices.onService(name, isReachable));
  }

  /// Takes no more callers. Open connections continue. Idempotent.
  public void stop() {
    if (phase == Phase.SERVING) {
      phase = Phase.STOPPING;
      stopDueMs = loop.nowMs() + Timeouts.STOP_MS;
      sessions.all().forEach(row -> row.served.stop(stopDueMs));
      guests.all().stream().filter(Guest::isAdmitted).forEach(guest -> guest.tunnel().stop());
      reconcile(loop.nowMs());
    }
  }

  /// See [LocalSocket#resetWhenQuiet].
  public void resetQuiet(Duration time) {
    rooms.sockets().forEach(local -> local.socket().execute(() -> local.resetWhenQuiet(time)));
  }

  /// Ends all sessions with their connections, and closes the waiting links.
  public void close() {
    phase = Phase.CLOSED;
    rooms.close();
    sessions.all().forEach(row -> row.served.end(ResetReason.STOPPED));
    guests.all().stream()
        .filter(guest -> guest.isShared() && guest.session == null)
        .forEach(Guests::close);
    reconcile(loop.nowMs());
  }

  /// Any thread.
  void post(Runnable event) {
    loop.execute(
        () -> {
          event.run();
          reconcile(loop.nowMs());
        });
  }

  boolean isStopping() {
    return phase != Phase.SERVING;
  }

  boolean isClosed() {
    return phase == Phase.CLOSED;
  }

  long stopDueMs() {
    return stopDueMs;
  }

  /// A broker that cannot ask for a tag has met this bridge, and looks for another. While it stops,
  /// that would happen again and again, because a relay pairs the newest link. So it withdraws its
  /// links, for at most half of the time.
  void stepAside() {
    long nowMs = loop.nowMs();
    if (phase == Phase.STOPPING && nowMs >= asideUntilMs + Timeouts.STEP_ASIDE_MS) {
      asideUntilMs = nowMs + Timeouts.STEP_ASIDE_MS;
    }
  }

  /// A link was paired, but gets no tunnel.
  void onRejected(String why) {
    events.onDecision(() -> "rejects a paired link: " + why);
    if (phase == Phase.SERVING) {
      events.onProblem("rejected a broker: " + why);
    }
  }

  // ---- one access decision for each OPEN

  /// See [Guest#connect].
  void onOpen(Guest guest, OpenRequest open, boolean isAfterStop, Loop on, Answer answer) {
    String fault = isAfterStop ? "this process takes no new connections" : accessFault(guest);
    if (fault != null) {
      report(guest, fault);
      refuse(guest, open, on, answer, isAfterStop ? Refusal.STOPPING : Refusal.NO_ACCESS);
    } else if (!guest.services.has(open.service()) && offer.has(open.service())) {
      report(guest, "it may not use the service \"%s\"".formatted(offer.resolve(open.service())));
      refuse(guest, open, on, answer, Refusal.NOT_ALLOWED);
    } else if (!guest.services.has(open.service())) {
      events.onProblem(
          "%s asked for the service \"%s\", but this bridge offers %s%s"
              .formatted(
                  guest,
                  open.service(),
                  guest.services,
                  open.service().isEmpty()
                      ? ". Add a --service without a name for brokers whose --listen names none"
                      : ""));
      refuse(guest, open, on, answer, Refusal.NO_SUCH_SERVICE);
    } else if (phase != Phase.CLOSED) { // after close, the tunnel ends without an answer
      String service = guest.services.resolve(open.service());
      rooms.add(new Rooms.Request(guest, service, open, on, answer), loop.nowMs());
    }
  }

  /// Checks access again for a connection that was queued, and refuses it if access has ended.
  boolean hasAccess(Rooms.Request request) {
    String fault = accessFault(request.guest);
    if (fault != null) {
      report(request.guest, fault);
      refuse(request, Refusal.NO_ACCESS);
    }
    return fault == null;
  }

  private static @Nullable String accessFault(Guest guest) {
    if (guest.services.names().isEmpty()) {
      return "the broker has only an invitation, or may use none of the services that the bridge"
          + " offers";
    }
    if (!guest.isAdmitted()) {
      return "its access has ended";
    }
    return guest.link.isCertified() ? null : "a certificate of its tunnel has expired";
  }

  private void report(Guest guest, String whyRefused) {
    events.onProblem("refused a connection of %s: %s".formatted(guest, whyRefused));
  }

  void refuse(Rooms.Request request, Refusal reason) {
    refuse(request.guest, request.open, request.loop, request.answer, reason);
  }

  /// Any thread.
  void refuse(Guest guest, OpenRequest open, Loop on, Answer answer, Refusal reason) {
    events.onDecision(() -> reason.explain(guest, open));
    events.onRefused(reason.told.countedAs());
    accesses.onRefused(guest, open, reason);
    on.execute(() -> answer.onRefused(reason.told));
  }

  // ---- reconciling the waiting links

  private void reconcile(long nowMs) {
    Set<PoolKey> wanted = new LinkedHashSet<>();
    boolean needsTunnel = false;
    for (int authority = 0; authority < limits.authorities(); authority++) {
      boolean isNeeded = sessions.needTunnel(authority);
      needsTunnel |= isNeeded;
      // A bridge that takes no more callers is only needed by connections without a tunnel.
      if (phase == Phase.SERVING
          || (phase == Phase.STOPPING && isNeeded && nowMs >= asideUntilMs)) {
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
      pools.computeIfAbsent(key, _ -> new LinkPool(this, key.route(), key.authority(), random));
    }

    if (nowMs >= renewalMs) {
      renewalMs = Alarm.NEVER;
      pools.values().stream()
          .filter(pool -> sessions.needTunnel(pool.authority))
          .forEach(LinkPool::renewOldest);
    }
    renewalMs = needsTunnel ? Math.min(renewalMs, nowMs + Timeouts.LINK_RENEWAL_MS) : Alarm.NEVER;
    alarm.addDeadline(nowMs < asideUntilMs ? asideUntilMs : renewalMs);
  }
}
