package org.beaconrelay.machines.broker;

import static java.util.Comparator.comparingLong;

import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.SequencedMap;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.LongPredicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.beaconrelay.machines.Alarm;
import org.beaconrelay.machines.CallerRefusal;
import org.beaconrelay.machines.Events;
import org.beaconrelay.machines.ResetReason;
import org.beaconrelay.machines.ServiceReserve;
import org.beaconrelay.machines.Timeouts;
import org.beaconrelay.machines.session.LocalSocket;
import org.beaconrelay.machines.tunnel.OpenRequest;

/// The queues in which a broker's accepted connections wait. A [Caller] waits first for *room*, a
/// place within `--max-connections`, and then for a tunnel. One deadline covers both waits.
///
/// **Thread:** the loop of the plan, except the counters.
final class Callers {
  /// The callers that can wait for room; further ones are refused at once. A shorter queue refuses
  /// bursts. A longer one needs more file descriptors: each caller has one, but no buffer.
  static final int MAX_WAITING = 1_024;

  private final BrokerLimits limits;
  private final Events events;
  private final Set<Caller> all = new LinkedHashSet<>();
  final CallerRoom room;
  private final NavigableSet<Caller> forTunnel =
      new TreeSet<>(
          comparingLong((Caller caller) -> caller.deadlineMs)
              .thenComparingLong(caller -> caller.number));

  /// When to reset those whose [Entrance] was withdrawn, the earliest first.
  private final SequencedMap<Caller, Long> withdrawn = new LinkedHashMap<>();

  private long count;

  Callers(BrokerLimits limits, Events events) {
    this.limits = limits;
    this.events = events;
    this.room = new CallerRoom(limits.maxConnections());
  }

  /// A lower limit ends no connection.
  void setLimit(int maxConnections) {
    room.limit = maxConnections;
    admitWaiting();
  }

  /// @param services the services of the listeners
  void useServices(List<String> services) {
    room.useServices(services);
    admitWaiting();
  }

  /// Sets an end for the callers whose [Entrance] is no longer given, and spares all others. An end
  /// that is set already stays.
  ///
  /// @param endMs not before that of an earlier call
  /// @return the number of open connections that are left without access
  int checkEntrances(long endMs) {
    Map<Entrance, Boolean> given = new HashMap<>(); // thousands of callers share one
    for (Caller caller : all) {
      if (given.computeIfAbsent(caller.entrance, Entrance::isGiven)) {
        withdrawn.remove(caller);
      } else {
        withdrawn.putIfAbsent(caller, endMs);
      }
    }
    return withdrawn.size();
  }

  /// Resets the callers whose end has come.
  ///
  /// @return the next end
  long resetWithdrawn(long nowMs) {
    while (!withdrawn.isEmpty() && withdrawn.firstEntry().getValue() <= nowMs) {
      Caller caller = withdrawn.pollFirstEntry().getKey();
      room.dequeue(caller);
      forTunnel.remove(caller);
      caller.local.socket().execute(() -> caller.local.reset(ResetReason.DENIED));
    }
    return withdrawn.isEmpty() ? Alarm.NEVER : withdrawn.firstEntry().getValue();
  }

  /// See [LocalSocket#resetWhenQuiet].
  void resetQuiet(Duration time) {
    for (Caller caller : List.copyOf(all)) {
      caller.local.socket().execute(() -> caller.local.resetWhenQuiet(time));
    }
  }

  Caller add(LocalSocket local, OpenRequest request, Entrance entrance, long nowMs) {
    Caller caller = new Caller(local, request, entrance, count++, nowMs + limits.waitTimeoutMs());
    all.add(caller);
    if (room.hasRoomFor(caller)) {
      admit(caller);
      admitWaiting(); // their service may no longer be the largest
    } else {
      enqueue(caller);
    }
    return caller;
  }

  private void enqueue(Caller caller) {
    if (room.waiting() >= MAX_WAITING) {
      Caller surplus = room.surplus(caller);
      refuseForRoom(surplus, "%d others wait already".formatted(MAX_WAITING));
      if (surplus == caller) {
        return;
      }
    }
    events.onProblem(
        "%d connections are open, so others wait. %s".formatted(room.threshold(), advice()));
    room.enqueue(caller);
  }

  private void admit(Caller caller) {
    room.enter(caller);
    events.onOpened();
    forTunnel.add(caller);
  }

  /// Gives the callers with room to event loops, the earliest deadline first.
  ///
  /// @return whether no caller waits for a tunnel any more
  boolean giveTo(ActiveLoops loops) {
    while (!forTunnel.isEmpty()) {
      LoopRow row = loops.select();
      if (row == null) {
        return false;
      }
      Caller caller = forTunnel.removeFirst();
      caller.loop = row;
      row.callers++;
      row.sessions.begin(caller);
    }
    return true;
  }

  /// Queues a caller again, because its event loop has lost its last tunnel meanwhile.
  void takeBack(Caller caller) {
    if (all.contains(caller)) {
      leaveLoop(caller);
      forTunnel.add(caller);
    }
  }

  private static void leaveLoop(Caller caller) {
    if (caller.loop != null) {
      caller.loop.callers--;
      caller.loop = null;
    }
  }

  /// Removes a caller whose socket has closed. A waiting caller gets its room.
  void remove(Caller caller) {
    all.remove(caller);
    withdrawn.remove(caller);
    forTunnel.remove(caller);
    leaveLoop(caller);
    room.leave(caller);
    admitWaiting();
  }

  private void admitWaiting() {
    for (Caller next = room.next(); next != null; next = room.next()) {
      admit(next);
    }
  }

  /// The number of callers that have room, and wait for a tunnel.
  int withoutTunnel() {
    return forTunnel.size();
  }

  /// Shortens the wait for a tunnel, because the only bridge stops.
  void awaitSuccessor(long nowMs) {
    long dueMs = nowMs + Timeouts.SUCCESSOR_MS;
    while (!forTunnel.isEmpty() && forTunnel.last().deadlineMs > dueMs) {
      Caller caller = forTunnel.removeLast();
      caller.deadlineMs = dueMs;
      caller.awaitsSuccessor = true;
      forTunnel.add(caller);
    }
  }

  /// Refuses the callers whose deadline has passed, or that cannot get a tunnel before it.
  ///
  /// @param isHopelessUntil whether no tunnel can come before a time
  /// @param problem why there is no tunnel
  /// @return whether a caller was refused because of `problem`
  boolean refuseLate(long nowMs, LongPredicate isHopelessUntil, Supplier<String> problem) {
    while (room.waiting() > 0 && room.oldest().deadlineMs <= nowMs) {
      refuseForRoom(room.oldest(), "it has waited %d s".formatted(limits.waitTimeoutMs() / 1_000));
    }
    boolean hasRefused = false;
    while (!forTunnel.isEmpty()
        && (forTunnel.first().deadlineMs <= nowMs
            || isHopelessUntil.test(forTunnel.first().deadlineMs))) {
      Caller caller = forTunnel.removeFirst();
      hasRefused |= !caller.awaitsSuccessor;
      caller.refuse(
          CallerRefusal.NO_BRIDGE,
          caller.awaitsSuccessor
              ? "the bridge stops, and there was no other one within %d s"
                  .formatted(Timeouts.SUCCESSOR_MS / 1_000)
              : problem.get(),
          events);
    }
    return hasRefused;
  }

  private void refuseForRoom(Caller caller, String why) {
    room.dequeue(caller);
    caller.refuse(
        CallerRefusal.TOO_MANY_CONNECTIONS,
        "%d are open, and %s. %s".formatted(room.threshold(), why, advice()),
        events);
  }

  private String advice() {
    return ServiceReserve.advice(room.largestService());
  }

  long deadlineMs() {
    return Math.min(
        room.waiting() == 0 ? Alarm.NEVER : room.oldest().deadlineMs,
        forTunnel.isEmpty() ? Alarm.NEVER : forTunnel.first().deadlineMs);
  }

  /// Resets all waiting callers, because the broker stops.
  void resetWaiting() {
    List<Caller> left = Stream.concat(room.queued().stream(), forTunnel.stream()).toList();
    left.forEach(room::dequeue);
    forTunnel.clear();
    left.forEach(caller -> caller.local.reset(ResetReason.STOPPED));
  }
}
