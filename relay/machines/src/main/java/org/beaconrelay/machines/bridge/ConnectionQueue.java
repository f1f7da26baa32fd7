package org.beaconrelay.machines.bridge;

import static java.util.Comparator.comparingInt;
import static java.util.Objects.requireNonNull;

import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.IntSupplier;
import java.util.function.Predicate;
import org.beaconrelay.machines.Alarm;
import org.beaconrelay.machines.Events;
import org.beaconrelay.machines.Loop;
import org.beaconrelay.machines.ResetReason;
import org.beaconrelay.machines.ServiceReserve;
import org.beaconrelay.machines.Timeouts;
import org.beaconrelay.machines.bridge.ConnectionLane.Entry;
import org.beaconrelay.machines.bridge.ConnectionLimits.Claim;
import org.beaconrelay.machines.session.LocalSocket;
import org.beaconrelay.machines.tunnel.ServiceOffer;
import org.jspecify.annotations.Nullable;

/// The fair queue that enforces a bridge's `--max-connections`. A connection within the
/// [ConnectionLimits] *has room*. Further ones wait in the [WaitingLine] of their broker and
/// service.
///
/// The service with the fewest connections gets room first, and within a broker the process with
/// the fewest. If no connection ends in time, the bridge *displaces* (resets) one of the process
/// that has the most. For example, one pod has leaked all connections. The caller of a second pod
/// waits for [Timeouts#DISPLACE_MS], and then gets the room of the first pod's newest connection.
/// Connections of the same broker that have lost their tunnel give way before any other.
///
/// **Thread:** the loop of the plan, except where a method says otherwise.
final class ConnectionQueue {
  private static final Comparator<WaitingLine> NEXT_FIRST =
      comparingInt((WaitingLine line) -> line.places.open())
          .thenComparingLong(line -> line.oldest().number);

  private final Loop loop;
  private final Events events;
  private final ServiceCalls calls;
  private final ConnectionLimits limits;
  private final Runnable onRoomChanged;
  private final Alarm alarm;
  private volatile int highestLimit;

  /// The lane of each broker. [#sweep] drops the empty ones.
  private final Map<BrokerQuota, ConnectionLane> lanes = new LinkedHashMap<>();

  /// Stands for each broker without a lane.
  private final ConnectionLane emptyLane = new ConnectionLane();

  private final Set<WaitingLine> queued = new LinkedHashSet<>();

  private long count;
  private boolean isClosed;
  private final AtomicInteger resolving = new AtomicInteger();

  /// @param brokers the number of brokers that are connected
  /// @param onRoomChanged runs when [#hasRoomFor] can have changed
  ConnectionQueue(
      Loop loop, Events events, ServiceCalls calls, IntSupplier brokers, Runnable onRoomChanged) {
    this.loop = loop;
    this.events = events;
    this.calls = calls;
    this.limits = new ConnectionLimits(brokers);
    this.onRoomChanged = onRoomChanged;
    this.alarm = new Alarm(loop, this::reconcile);
  }

  /// The most connections of one broker, with and without a socket. It never falls, because those
  /// of a higher limit can still be open. Any thread.
  int maxOfOneBroker() {
    return highestLimit + BrokerQuota.MAX_UNFINISHED;
  }

  /// The connections that have room. Any thread.
  int open() {
    return limits.common.open();
  }

  /// The connections that have room or wait for DNS. Any thread.
  int unfinished() {
    // In this order, a connection that gets room meanwhile is not missed.
    return resolving.get() + open();
  }

  /// The connections that have room.
  List<Entry> entries() {
    return lanes.values().stream().flatMap(limits.common::entriesOf).toList();
  }

  List<LocalSocket> legs() {
    return entries().stream().map(entry -> entry.leg).filter(Objects::nonNull).toList();
  }

  boolean hasConnectionsOf(BrokerQuota broker) {
    ConnectionLane lane = lanes.get(broker);
    return lane != null && !lane.isEmpty();
  }

  /// Whether a broker has room for a connection to each of its services. A notice cannot name
  /// single services, and a broker moves waiting callers to a bridge that says it has room.
  boolean hasRoomFor(TunnelPeer peer) {
    ConnectionLane lane = lanes.getOrDefault(peer.quota(), emptyLane);
    Set<String> allowed = peer.access.services().names();
    return open() < limits.common.limit
        && limits.offered().stream()
            .allMatch(each -> limits.hasRoom(lane, each) || !allowed.contains(each.service));
  }

  /// @param request its broker has access
  void add(TunnelPeer.Request request, long nowMs) {
    ConnectionLane lane = lanes.computeIfAbsent(request.peer().quota(), _ -> new ConnectionLane());
    Service service = calls.serviceOf(request);
    lane.services.add(service);
    if (service.hasAddress()) {
      place(newEntry(request, service, lane), nowMs);
    } else if (lane.resolving.size() < limits.common.limit + BrokerQuota.MAX_QUEUED) {
      lookUp(request, service, lane);
    } else {
      calls.refuse(request, Refusal.UNREACHABLE);
    }
  }

  /// Resolves the service's name before the request gets room. A lookup at a silent name server
  /// takes half a minute, and its callers would fill the bridge.
  private void lookUp(TunnelPeer.Request request, Service service, ConnectionLane lane) {
    long beganNs = loop.turnNs();
    lane.resolving.put(request, service);
    resolving.incrementAndGet();
    calls.lookUp(
        service,
        isFound ->
            askIfAwaited(
                request, isAwaited -> endLookup(request, lane, beganNs, isFound, isAwaited)));
  }

  private void endLookup(
      TunnelPeer.Request request,
      ConnectionLane lane,
      long beganNs,
      boolean isFound,
      boolean isAwaited) {
    Service service = lane.resolving.remove(request);
    if (service != null && !isClosed && !isFound) {
      calls.refuse(request, Refusal.UNREACHABLE);
    } else if (service != null && !isClosed && isAwaited && calls.checkAccess(request)) {
      Entry entry = newEntry(request, service, lane);
      entry.lookupNs = loop.turnNs() - beganNs;
      place(entry, loop.nowMs());
    }
    resolving.decrementAndGet();
  }

  private Entry newEntry(TunnelPeer.Request request, Service service, ConnectionLane lane) {
    return new Entry(request, service, limits.placesOf(service.name()), lane);
  }

  private void place(Entry entry, long nowMs) {
    TunnelPeer.Request request = entry.request;
    startWaiting(nowMs); // they come first, and a broker that has left can have made room
    if (limits.hasRoom(entry.lane, entry.places)) {
      enter(entry);
      connect(entry);
      startWaiting(nowMs); // their service may no longer be the largest
    } else if (!request.answer().mayWait()) {
      reportFull(entry, "brokers use other bridges");
      calls.refuse(request, Refusal.TOO_MANY);
    } else {
      enqueue(entry, nowMs);
    }
  }

  private void enqueue(Entry entry, long nowMs) {
    ConnectionLane lane = entry.lane;
    entry.number = count++;
    entry.queuedMs = nowMs;
    entry.checkMs = dueMs(entry);
    WaitingLine line = lane.addWaiting(entry);
    queued.add(line);
    if (lane.waitingCount() > BrokerQuota.MAX_QUEUED) {
      refuse(take(lane.surplus()));
    }
    if (line.contains(entry)) {
      reportFull(entry, "others wait");
      events.onDecision(
          () -> "queues a connection of %s: %d are open".formatted(entry.request.peer(), open()));
      alarm.addDeadline(entry.checkMs);
    }
  }

  /// Forgets empty lanes, and looks for room again: if only one broker is left, it may use all
  /// connections.
  void sweep(long nowMs) {
    lanes.values().removeIf(ConnectionLane::isEmpty);
    reconcile(nowMs);
  }

  private void reconcile(long nowMs) {
    startWaiting(nowMs);
    for (WaitingLine line : List.copyOf(queued)) {
      while (line.size() > 0 && deadlineMs(line.oldest()) <= nowMs) {
        refuse(take(line.oldest()));
      }
      if (line.size() > 0 && !line.isCheckingCaller) {
        claimIfDue(line, nowMs);
      }
      if (line.size() > 0) {
        alarm.addDeadline(deadlineMs(line.oldest()));
      }
    }
  }

  private void startWaiting(long nowMs) {
    while (open() < limits.common.limit && !queued.isEmpty()) {
      WaitingLine next =
          queued.stream()
              .filter(line -> limits.hasRoom(line.lane, line.places))
              .min(NEXT_FIRST)
              .orElse(null);
      if (next == null) {
        break;
      }
      // The place that has become free is most likely the last one of a service with a limit.
      Places sizes = next.places.limit < limits.common.limit ? next.places : limits.common;
      Entry entry = take(next.chooseForRoom(sizes, nowMs));
      if (calls.checkAccess(entry.request)) { // access can have ended while the connection waited
        enter(entry);
        connectIfAwaited(entry);
      }
    }
  }

  private static long deadlineMs(Entry waiter) {
    return waiter.queuedMs + Timeouts.ROOM_MS;
  }

  /// When it may claim a place. It waits first, because under an ordinary load room soon becomes
  /// free by itself.
  private static long dueMs(Entry waiter) {
    return waiter.queuedMs + Timeouts.DISPLACE_MS;
  }

  private Entry take(Entry waiter) {
    WaitingLine line = waiter.lane.removeWaiting(waiter);
    if (line.size() == 0) {
      queued.remove(line);
    }
    return waiter;
  }

  /// Makes room for the process with the fewest connections, or else for the oldest caller.
  private void claimIfDue(WaitingLine line, long nowMs) {
    Entry oldest = line.oldestWithTunnel();
    Entry smallest = line.nextOfSmallestProcess(limits.bottleneck(line.lane, line.places));
    if (dueMs(smallest) <= nowMs && limits.claimOf(smallest, nowMs) != null) {
      claimAfterLookup(line, smallest);
    } else if (oldest.checkMs <= nowMs) {
      oldest.checkMs = nowMs + Timeouts.DISPLACE_MS;
      claimAfterLookup(line, oldest);
    }
    alarm.addDeadline(Math.max(oldest.checkMs, nowMs + 1));
    if (nowMs < dueMs(smallest)) {
      alarm.addDeadline(dueMs(smallest));
    }
  }

  /// The address has aged while the caller waited. Without a new one, it would displace a
  /// connection for nothing.
  private void claimAfterLookup(WaitingLine line, Entry waiter) {
    line.isCheckingCaller = true;
    Service row = currentRow(waiter);
    if (row == null || row.hasAddress() || limits.claimOf(waiter, loop.nowMs()) == null) {
      claimIfAwaited(line, waiter);
      return;
    }
    calls.lookUp(
        row,
        isFound -> {
          if (line.contains(waiter) && !row.equals(currentRow(waiter))) {
            claimAfterLookup(line, waiter);
            return;
          }
          if (!isFound && line.contains(waiter)) {
            calls.refuse(take(waiter).request, Refusal.UNREACHABLE);
          }
          claimIfAwaited(line, waiter);
        });
  }

  /// A reload can have given the service another address since the caller asked for it.
  private @Nullable Service currentRow(Entry entry) {
    return calls.table().find(entry.service.name());
  }

  private void claimIfAwaited(WaitingLine line, Entry waiter) {
    askIfAwaited(
        waiter.request,
        isAwaited -> {
          line.isCheckingCaller = false;
          if (line.contains(waiter) && isAwaited) {
            claim(waiter);
          } else if (line.contains(waiter)) {
            take(waiter);
          }
          reconcile(loop.nowMs());
        });
  }

  private void claim(Entry waiter) {
    Claim claim = limits.claimOf(waiter, loop.nowMs());
    if (claim == null || !calls.checkAccess(take(waiter).request)) {
      return;
    }
    Entry victim = claim.victim();
    if (victim == null) {
      enter(waiter);
      connect(waiter);
      return;
    }
    events.onProblem("closed a connection: %s. %s".formatted(claim.why(), adviceFor(waiter)));
    limits.replace(victim, waiter);
    onRoomChanged.run();
    LocalSocket leg = requireNonNull(victim.leg);
    victim.leg = null;
    leg.socket().execute(() -> leg.reset(ResetReason.DISPLACED));
  }

  private void reportFull(Entry entry, String consequence) {
    events.onProblem(
        "%d connections are open, so %s. %s"
            .formatted(limits.threshold(entry), consequence, adviceFor(entry)));
  }

  private void refuse(Entry entry) {
    events.onProblem(
        "refused a connection: %d are open, and it has waited %d s, or %d others wait. %s"
            .formatted(
                limits.threshold(entry),
                Timeouts.ROOM_MS / 1_000,
                BrokerQuota.MAX_QUEUED,
                adviceFor(entry)));
    calls.refuse(entry.request, Refusal.TOO_MANY);
  }

  /// Names the service that holds the places which a connection lacks, and the limit to raise.
  private String adviceFor(Entry waiter) {
    String full = limits.bottleneck(waiter.lane, waiter.places).service;
    return full.isEmpty()
        ? ServiceReserve.advice(limits.largest().service)
        : "The service \"%s\" is at its own limit. Raise --max-connections %s=N if you need more"
            .formatted(full, full);
  }

  /// Refuses the connections of a peer's session that wait for one of these services, because its
  /// broker has another bridge with room.
  void withdraw(TunnelPeer peer, ServiceOffer services) {
    ConnectionLane lane = lanes.get(peer.quota());
    if (lane == null) {
      return;
    }
    for (Entry waiter : lane.waiting()) {
      TunnelPeer.Request request = waiter.request;
      if (request.peer().session == peer.session && services.names().contains(request.service())) {
        take(waiter);
        calls.refuse(request, Refusal.TOO_MANY);
      }
    }
  }

  /// Ends the connections of a peer's broker to the services that it may no longer use, in
  /// whichever tunnel they have begun.
  void endForbidden(TunnelPeer peer) {
    ConnectionLane lane = lanes.get(peer.quota());
    Predicate<Service> isLost = service -> !peer.access.mayUse(service);
    if (lane == null || !lane.services.removeIf(isLost)) {
      return;
    }
    events.onProblem(
        "%s has lost a service, and with it the connections to that service".formatted(peer));
    refuseWaiting(lane, isLost, Refusal.NOT_ALLOWED);
    limits
        .common
        .entriesOf(lane)
        .filter(entry -> isLost.test(entry.service))
        .forEach(Entry::forbid);
  }

  /// Refuses the connections that wait for a service which the bridge no longer has. They would
  /// displace others for nothing. A lower limit ends no connection, and a higher one starts those
  /// that wait.
  void onTable(ServiceTable<?> table) {
    for (ConnectionLane lane : lanes.values()) {
      refuseWaiting(lane, service -> table.find(service.name()) == null, Refusal.NO_SUCH_SERVICE);
      lane.recountServices(limits.common.entriesOf(lane));
    }
    limits.onTable(table);
    highestLimit = Math.max(highestLimit, limits.common.limit);
    onRoomChanged.run();
    reconcile(loop.nowMs());
  }

  private void refuseWaiting(ConnectionLane lane, Predicate<Service> which, Refusal reason) {
    for (TunnelPeer.Request request : List.copyOf(lane.resolving.keySet())) {
      if (which.test(requireNonNull(lane.resolving.get(request)))) {
        lane.resolving.remove(request);
        calls.refuse(request, reason);
      }
    }
    for (Entry waiter : lane.waiting()) {
      if (which.test(waiter.service)) {
        calls.refuse(take(waiter).request, reason);
      }
    }
  }

  /// Drops the queued connections, so that none of them starts when the open ones are closed.
  void close() {
    isClosed = true;
    while (!queued.isEmpty()) {
      take(queued.iterator().next().oldest());
    }
  }

  // ---- a connection that has room

  private void enter(Entry entry) {
    limits.enter(entry);
    if (limits.isTight(entry.places)) {
      onRoomChanged.run();
    }
  }

  /// Asks the connection's event loop whether the caller still waits. Only that loop knows.
  private void askIfAwaited(TunnelPeer.Request request, Consumer<Boolean> then) {
    request
        .loop()
        .execute(
            () -> {
              boolean isAwaited = request.answer().isAwaited();
              loop.execute(() -> then.accept(isAwaited));
            });
  }

  private void connectIfAwaited(Entry entry) {
    askIfAwaited(
        entry.request,
        isAwaited -> {
          if (isAwaited && !isClosed) {
            connect(entry);
          } else {
            leave(entry);
          }
        });
  }

  private void connect(Entry entry) {
    if (entry.isForbidden) {
      calls.refuse(entry.request, Refusal.NOT_ALLOWED);
      leave(entry);
      return;
    }
    if (!entry.service.equals(currentRow(entry))) { // a reload came between
      if (!calls.checkAccess(entry.request)) {
        leave(entry);
        return;
      }
      if (!entry.request.service().equals(entry.service.name())) { // another limit applies
        leave(entry);
        add(entry.request, loop.nowMs());
        return;
      }
      entry.service = calls.serviceOf(entry.request);
      entry.resetMs = Alarm.NEVER;
      entry.lane.services.add(entry.service);
    }
    calls.connect(
        entry.request,
        entry.service,
        entry.lookupNs,
        () -> entry.isForbidden,
        leg -> {
          entry.leg = leg;
          entry.resetIfForbidden();
        },
        () -> leave(entry));
  }

  private void leave(Entry entry) {
    if (limits.isTight(entry.places)) {
      onRoomChanged.run();
    }
    limits.leave(entry);
    if (entry.successor != null) {
      connectIfAwaited(entry.successor);
    }
    reconcile(loop.nowMs());
  }
}
