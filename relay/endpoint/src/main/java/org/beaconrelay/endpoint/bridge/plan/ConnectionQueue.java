package org.beaconrelay.endpoint.bridge.plan;

import static java.util.Comparator.comparingLong;
import static java.util.Objects.requireNonNull;

import java.util.ArrayDeque;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.SequencedSet;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.IntSupplier;
import org.beaconrelay.endpoint.machine.Alarm;
import org.beaconrelay.endpoint.machine.Events;
import org.beaconrelay.endpoint.machine.Loop;
import org.beaconrelay.endpoint.machine.ResetReason;
import org.beaconrelay.endpoint.machine.Timeouts;
import org.beaconrelay.endpoint.session.LocalSocket;
import org.beaconrelay.endpoint.tunnel.ServiceOffer;
import org.jspecify.annotations.Nullable;

/// Limits the connections to services to `--max-connections`. A connection within the limit *has
/// room*; further ones queue in the order of their arrival. While several brokers are connected,
/// each may use at most 90 % of the limit.
///
/// **Thread:** the loop of the plan, except where a method says otherwise.
final class ConnectionQueue {
  private static final String ADVICE = "Raise --max-connections if you need more";
  private static final int RESERVE_DIVISOR = 10;

  /// A connection that queues, or has room.
  private static final class Entry {
    final Guest.Request request;
    final Lane lane;
    long number;
    long deadlineMs;
    long displacesMs;

    /// Null until the service is connected, and after the connection was displaced.
    @Nullable LocalSocket socket;

    Entry(Guest.Request request, Lane lane) {
      this.request = request;
      this.lane = lane;
    }
  }

  /// The connections of one broker, the oldest first.
  private static final class Lane {
    final SequencedSet<Entry> open = new LinkedHashSet<>();
    final Queue<Entry> waiting = new ArrayDeque<>();

    boolean isEmpty() {
      return open.isEmpty() && waiting.isEmpty();
    }
  }

  private final Loop loop;
  private final Events events;
  private final ServiceCalls calls;
  private final IntSupplier brokers;
  private final Runnable onRoomChanged;
  private final int limit;
  private final int share;
  private final Alarm alarm;

  /// [#sweep] drops the empty ones.
  private final Map<BrokerQuota, Lane> lanes = new LinkedHashMap<>();

  /// The lanes in which connections wait.
  private final Set<Lane> queued = new LinkedHashSet<>();

  private long count;
  private boolean isClosed;
  private final AtomicInteger open = new AtomicInteger();

  /// @param brokers the number of brokers that are connected
  /// @param onRoomChanged runs when [#hasRoomFor] can have changed
  ConnectionQueue(
      Loop loop,
      int limit,
      Events events,
      ServiceCalls calls,
      IntSupplier brokers,
      Runnable onRoomChanged) {
    this.loop = loop;
    this.events = events;
    this.calls = calls;
    this.brokers = brokers;
    this.onRoomChanged = onRoomChanged;
    this.limit = limit;
    this.share = limit - limit / RESERVE_DIVISOR;
    this.alarm = new Alarm(loop, this::reconcile);
  }

  /// The connections that have room. Any thread.
  int open() {
    return open.get();
  }

  List<LocalSocket> sockets() {
    return lanes.values().stream()
        .flatMap(lane -> lane.open.stream())
        .map(entry -> entry.socket)
        .filter(Objects::nonNull)
        .toList();
  }

  boolean hasConnectionsOf(BrokerQuota broker) {
    Lane lane = lanes.get(broker);
    return lane != null && !lane.isEmpty();
  }

  boolean hasRoomFor(BrokerQuota broker) {
    Lane lane = lanes.get(broker);
    return open.get() < limit && (lane == null || (lane.waiting.isEmpty() && isBelowShare(lane)));
  }

  private boolean isBelowShare(Lane lane) {
    return lane.open.size() < share || brokers.getAsInt() <= 1;
  }

  /// @param request its broker has access
  void add(Guest.Request request, long nowMs) {
    BrokerQuota broker = request.guest().quota();
    Lane lane = lanes.computeIfAbsent(broker, _ -> new Lane());
    Entry entry = new Entry(request, lane);
    if (hasRoomFor(broker)) {
      enter(entry);
      connect(entry);
    } else if (!request.answer().mayWait()) {
      reportFull("brokers use other bridges");
      calls.refuse(request, Refusal.TOO_MANY);
    } else if (lane.waiting.size() >= BrokerQuota.MAX_QUEUED) {
      refuse(entry);
    } else {
      reportFull("others wait");
      events.onDecision(
          () -> "queues a connection of %s: %d are open".formatted(request.guest(), open.get()));
      entry.number = count++;
      entry.deadlineMs = nowMs + Timeouts.ROOM_MS;
      entry.displacesMs = nowMs + Timeouts.DISPLACE_MS;
      lane.waiting.add(entry);
      queued.add(lane);
      alarm.addDeadline(entry.displacesMs);
    }
  }

  /// Brokers can have left, and the last one may use all connections.
  void sweep(long nowMs) {
    lanes.values().removeIf(Lane::isEmpty);
    reconcile(nowMs);
  }

  private void reconcile(long nowMs) {
    while (open.get() < limit && !queued.isEmpty()) {
      Lane next =
          queued.stream()
              .filter(this::isBelowShare)
              .min(comparingLong(lane -> lane.waiting.element().number))
              .orElse(null);
      if (next == null) {
        break;
      }
      Entry entry = take(next);
      if (calls.checkAccess(entry.request)) { // access can have ended while the connection waited
        enter(entry);
        connectIfAwaited(entry);
      }
    }
    for (Lane lane : List.copyOf(queued)) {
      while (!lane.waiting.isEmpty() && lane.waiting.element().deadlineMs <= nowMs) {
        refuse(take(lane));
      }
      if (!lane.waiting.isEmpty()) {
        displaceIfDue(lane, nowMs);
      }
    }
  }

  private Entry take(Lane lane) {
    Entry first = lane.waiting.remove();
    if (lane.waiting.isEmpty()) {
      queued.remove(lane);
    }
    return first;
  }

  /// Resets a connection of another broker that exceeds its share. A broker can exceed its share
  /// while it is the only one.
  private void displaceIfDue(Lane lane, long nowMs) {
    Entry first = lane.waiting.element();
    if (first.displacesMs <= nowMs) {
      first.displacesMs = nowMs + Timeouts.DISPLACE_MS;
      askIfAwaited(
          first.request,
          isAwaited -> {
            if (lane.waiting.peek() != first) {
              return;
            }
            if (isAwaited) {
              displaceFor(lane);
            } else {
              take(lane);
              reconcile(loop.nowMs());
            }
          });
    }
    alarm.addDeadline(Math.min(first.deadlineMs, first.displacesMs));
  }

  private void displaceFor(Lane lane) {
    lanes.values().stream()
        .filter(other -> isBelowShare(lane) && other != lane && other.open.size() > share)
        .flatMap(other -> other.open.reversed().stream())
        .filter(entry -> entry.socket != null)
        .findFirst()
        .ifPresent(this::displace);
  }

  private void displace(Entry entry) {
    LocalSocket socket = requireNonNull(entry.socket);
    entry.socket = null;
    events.onProblem("closed a connection: its broker has left no room for others. " + ADVICE);
    socket.socket().execute(() -> socket.reset(ResetReason.DISPLACED));
  }

  private void reportFull(String consequence) {
    events.onProblem(
        "%d connections are open, so %s. %s"
            .formatted(open.get() < limit ? share : limit, consequence, ADVICE));
  }

  private void refuse(Entry entry) {
    events.onProblem(
        "refused a connection: %d are open, and it has waited %d s, or %d others wait. %s"
            .formatted(open.get(), Timeouts.ROOM_MS / 1_000, BrokerQuota.MAX_QUEUED, ADVICE));
    calls.refuse(entry.request, Refusal.TOO_MANY);
  }

  /// Refuses the connections of a guest's session that wait for one of these services, because its
  /// broker has another bridge with room.
  void withdraw(Guest guest, ServiceOffer services) {
    Lane lane = lanes.get(guest.quota());
    if (lane == null) {
      return;
    }
    for (Iterator<Entry> all = lane.waiting.iterator(); all.hasNext(); ) {
      Guest.Request request = all.next().request;
      // An earlier broker calls the default service by the empty name.
      boolean isMeant =
          services.names().contains(request.service())
              || services.names().contains(request.open().service());
      if (request.guest().session == guest.session && isMeant) {
        all.remove();
        calls.refuse(request, Refusal.TOO_MANY);
      }
    }
    if (lane.waiting.isEmpty()) {
      queued.remove(lane);
    }
  }

  /// Drops the queued connections, so that none of them starts when the open ones are closed.
  void close() {
    isClosed = true;
    queued.forEach(lane -> lane.waiting.clear());
    queued.clear();
  }

  // ---- a connection that has room

  private void enter(Entry entry) {
    if (open.incrementAndGet() >= share) {
      onRoomChanged.run();
    }
    entry.lane.open.add(entry);
  }

  /// Only the loop of a connection knows whether its caller has gone meanwhile.
  private void askIfAwaited(Guest.Request request, Consumer<Boolean> then) {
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
    calls.connect(entry.request, socket -> entry.socket = socket, () -> leave(entry));
  }

  private void leave(Entry entry) {
    if (open.getAndDecrement() >= share) {
      onRoomChanged.run();
    }
    entry.lane.open.remove(entry);
    reconcile(loop.nowMs());
  }
}
