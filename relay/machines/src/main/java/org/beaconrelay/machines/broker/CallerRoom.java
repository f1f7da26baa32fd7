package org.beaconrelay.machines.broker;

import static java.util.Comparator.comparingInt;

import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.SequencedSet;
import java.util.concurrent.atomic.AtomicInteger;
import org.beaconrelay.machines.ServiceReserve;
import org.jspecify.annotations.Nullable;

/// The places within a broker's `--max-connections`, and the queue for them. Both are counted by
/// service, so that the callers of one cannot keep out those of another ([ServiceReserve]).
///
/// **Thread:** the loop of the plan, except the counters.
final class CallerRoom {
  /// The callers of one service.
  private static final class Group {
    final String service;
    final SequencedSet<Caller> waiting = new LinkedHashSet<>();
    int open;

    Group(String service) {
      this.service = service;
    }
  }

  /// Also of withdrawn listeners that still have callers.
  private final Map<String, Group> groups = new LinkedHashMap<>();

  /// The groups of the services that have a listener.
  private List<Group> listed = List.of();

  /// The oldest first.
  private final SequencedSet<Caller> queue = new LinkedHashSet<>();

  volatile int limit;
  private final AtomicInteger open = new AtomicInteger();
  private volatile int waiting;

  CallerRoom(int limit) {
    this.limit = limit;
  }

  int open() {
    return open.get();
  }

  int waiting() {
    return waiting;
  }

  void useServices(List<String> services) {
    groups.values().removeIf(group -> group.open == 0 && group.waiting.isEmpty());
    listed = services.stream().map(this::groupOf).toList();
  }

  private Group groupOf(String service) {
    return groups.computeIfAbsent(service, Group::new);
  }

  private Group groupOf(Caller caller) {
    return groupOf(caller.request.service());
  }

  /// The service with the most callers that have room.
  String largestService() {
    return Collections.max(groups.values(), comparingInt(group -> group.open)).service;
  }

  /// The number of open connections from which on callers wait now. Unlike [#open], it lets the log
  /// see that a warning repeats.
  int threshold() {
    return open() >= limit ? limit : limit - ServiceReserve.of(limit);
  }

  boolean hasRoomFor(Caller caller) {
    return hasRoomFor(groupOf(caller));
  }

  private boolean hasRoomFor(Group group) {
    return ServiceReserve.hasRoom(
        limit, open(), group.open, listed.stream().mapToInt(each -> each.open));
  }

  void enter(Caller caller) {
    caller.hasRoom = true;
    groupOf(caller).open++;
    open.incrementAndGet();
    dequeue(caller); // last, so that a drain never sees it in neither counter
  }

  void leave(Caller caller) {
    dequeue(caller);
    if (caller.hasRoom) {
      groupOf(caller).open--;
      open.decrementAndGet();
    }
  }

  // ---- the queue

  void enqueue(Caller caller) {
    queue.add(caller);
    groupOf(caller).waiting.add(caller);
    waiting = queue.size();
  }

  void dequeue(Caller caller) {
    if (queue.remove(caller)) {
      groupOf(caller).waiting.remove(caller);
      waiting = queue.size();
    }
  }

  /// A copy, the oldest first.
  List<Caller> queued() {
    return List.copyOf(queue);
  }

  Caller oldest() {
    return queue.getFirst();
  }

  /// The caller that gets room now: the oldest of the service with the fewest connections.
  ///
  /// @return null if there is none
  @Nullable Caller next() {
    return queue.isEmpty()
        ? null
        : groups.values().stream()
            .filter(group -> !group.waiting.isEmpty() && hasRoomFor(group))
            .min(
                comparingInt((Group group) -> group.open)
                    .thenComparingLong(group -> group.waiting.getFirst().number))
            .map(group -> group.waiting.getFirst())
            .orElse(null);
  }

  /// The caller that a full queue drops: the newest of the service with the most that wait.
  ///
  /// @param newcomer is not in the queue yet, and loses a tie
  Caller surplus(Caller newcomer) {
    int own = groupOf(newcomer).waiting.size() + 1;
    Group longest = Collections.max(groups.values(), comparingInt(group -> group.waiting.size()));
    return longest.waiting.size() > own ? longest.waiting.getLast() : newcomer;
  }
}
