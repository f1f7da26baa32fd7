package org.beaconrelay.endpoint.bridge.plan;

import static java.util.Comparator.comparingInt;

import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.SequencedSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.beaconrelay.endpoint.machine.Alarm;
import org.beaconrelay.endpoint.session.LocalSocket;
import org.jspecify.annotations.Nullable;

/// The connections of one broker in the [ConnectionQueue], counted for each of its processes. It
/// says which connection is next, and which one gives way.
///
/// A bridge knows a process by its session. Tunnels of version 1 have none, so all of them count as
/// one process.
///
/// **Thread:** the loop of the plan.
final class ConnectionLane {
  /// A connection that queues, or has room.
  static final class Entry {
    final Guest.Request request;
    final ConnectionLane lane;
    long number;
    long queuedMs;

    /// When it may next displace a connection of another broker.
    long displacesMs;

    /// Null until the service is connected, and after the connection was displaced.
    @Nullable LocalSocket socket;

    /// The connection that has displaced this one, and starts when this one is closed.
    @Nullable Entry successor;

    Entry(Guest.Request request, ConnectionLane lane) {
      this.request = request;
      this.lane = lane;
    }
  }

  /// The connections of one process, the oldest first.
  private static final class Member {
    final long number;
    final SequencedSet<Entry> open = new LinkedHashSet<>();
    final SequencedSet<Entry> waiting = new LinkedHashSet<>();

    Member(long number) {
      this.number = number;
    }
  }

  /// Whether the loop of a waiting connection is being asked if its caller is still there.
  boolean isAsking;

  /// Until then, a process with few connections displaces one of the largest without a wait.
  long atOnceUntilMs = Alarm.LONG_AGO;

  private final Map<Sessions.@Nullable Row, Member> members = new HashMap<>();

  /// The members with open connections. Sorted, because there can be thousands.
  private final NavigableSet<Member> bySize =
      new TreeSet<>(
          comparingInt((Member member) -> member.open.size())
              .thenComparingLong(member -> member.number));

  /// The members with waiting connections: at most [BrokerQuota#MAX_QUEUED].
  private final Set<Member> queued = new LinkedHashSet<>();

  private final SequencedSet<Entry> waiting = new LinkedHashSet<>();
  private int openCount;
  private long memberCount;

  boolean isEmpty() {
    return members.isEmpty();
  }

  private Member memberOf(Entry entry) {
    return members.computeIfAbsent(entry.request.guest().session, _ -> new Member(memberCount++));
  }

  private void dropIfEmpty(Member member, Entry last) {
    if (member.open.isEmpty() && member.waiting.isEmpty()) {
      members.remove(last.request.guest().session);
    }
  }

  // ---- connections that have room

  int openCount() {
    return openCount;
  }

  Stream<Entry> open() {
    return bySize.stream().flatMap(member -> member.open.stream());
  }

  void addOpen(Entry entry) {
    Member member = memberOf(entry);
    bySize.remove(member);
    member.open.add(entry);
    bySize.add(member);
    openCount++;
  }

  void removeOpen(Entry entry) {
    Member member = memberOf(entry);
    bySize.remove(member);
    member.open.remove(entry);
    if (!member.open.isEmpty()) {
      bySize.add(member);
    }
    openCount--;
    dropIfEmpty(member, entry);
  }

  /// The newest connection of the largest process that has one with a socket.
  @Nullable Entry victim() {
    for (Member member : bySize.reversed()) {
      Entry newest = newestWithSocket(member);
      if (newest != null) {
        return newest;
      }
    }
    return null;
  }

  /// The connection that gives way to a waiting one; null if none has to.
  @Nullable Entry victimFor(Entry waiter) {
    // With a lead of only one, two processes would displace each other in turn.
    if (bySize.isEmpty() || bySize.last().open.size() <= memberOf(waiter).open.size() + 1) {
      return null;
    }
    return newestWithSocket(bySize.last());
  }

  private static @Nullable Entry newestWithSocket(Member member) {
    for (Entry entry : member.open.reversed()) {
      if (entry.socket != null) {
        return entry;
      }
    }
    return null;
  }

  /// Whether the process of a waiting connection has less than half of what the largest one has.
  boolean isOfSmallProcess(Entry waiter) {
    return !bySize.isEmpty() && 2 * memberOf(waiter).open.size() < bySize.last().open.size();
  }

  // ---- connections that wait

  int waitingCount() {
    return waiting.size();
  }

  boolean isWaiting(Entry entry) {
    return waiting.contains(entry);
  }

  Entry oldestWaiting() {
    return waiting.getFirst();
  }

  /// A copy, the oldest first.
  List<Entry> waitingOf(Sessions.@Nullable Row session) {
    Member member = members.get(session);
    return member == null ? List.of() : List.copyOf(member.waiting);
  }

  /// The oldest waiting connection of the process with the fewest open ones.
  Entry next() {
    return Collections.min(
            queued,
            comparingInt((Member member) -> member.open.size())
                .thenComparingLong(member -> member.waiting.getFirst().number))
        .waiting
        .getFirst();
  }

  /// The connection that a full queue drops: the newest of the process with the longest queue.
  ///
  /// @param newest has just been added, and loses a tie
  Entry surplus(Entry newest) {
    Member longest = Collections.max(queued, comparingInt(member -> member.waiting.size()));
    return longest.waiting.size() > memberOf(newest).waiting.size()
        ? longest.waiting.getLast()
        : newest;
  }

  void addWaiting(Entry entry) {
    Member member = memberOf(entry);
    member.waiting.add(entry);
    queued.add(member);
    waiting.add(entry);
  }

  void removeWaiting(Entry entry) {
    Member member = memberOf(entry);
    waiting.remove(entry);
    member.waiting.remove(entry);
    if (member.waiting.isEmpty()) {
      queued.remove(member);
    }
    dropIfEmpty(member, entry);
  }
}
