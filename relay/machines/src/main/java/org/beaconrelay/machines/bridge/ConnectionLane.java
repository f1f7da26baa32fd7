package org.beaconrelay.machines.bridge;

import static java.util.Comparator.comparingInt;
import static java.util.Objects.requireNonNull;

import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.beaconrelay.machines.Alarm;
import org.beaconrelay.machines.ResetReason;
import org.beaconrelay.machines.session.LocalSocket;
import org.jspecify.annotations.Nullable;

/// The record of one broker's connections at a bridge: the process to which each belongs, and those
/// that wait for DNS or for room in the [ConnectionQueue].
///
/// A bridge recognises a process by two *ids*: its key, which all its sessions have in common, and
/// its session, which outlasts a renewal of the key.
///
/// **Thread:** the loop of the plan.
final class ConnectionLane {
  /// A connection that waits in the queue, or counts towards `--max-connections`.
  static final class Entry {
    final TunnelPeer.Request request;
    final ConnectionLane lane;
    final BrokerProcess process;

    /// The places of its service.
    final Places places;

    private final List<Object> ids;

    /// The order of arrival in the queue.
    long number;

    long queuedMs;
    long lookupNs;

    /// When to ask next whether its caller is still there, if it is the oldest of its line.
    long checkMs;

    /// Null until the service is connected, and after the connection was displaced.
    @Nullable LocalSocket leg;

    /// The connection that has displaced this one, and starts when this one is closed.
    @Nullable Entry successor;

    /// The row that it is connected to; until then, the one that it has asked for.
    Service service;

    /// When it is reset, because a reload has withdrawn its service.
    long resetMs = Alarm.NEVER;

    /// Whether it has lost its access since it got room.
    volatile boolean isForbidden;

    Entry(TunnelPeer.Request request, Service service, Places places, ConnectionLane lane) {
      this.places = places;
      this.service = service;
      this.request = request;
      this.lane = lane;
      TunnelPeer peer = request.peer();
      this.ids = peer.session == null ? List.of(peer.key()) : List.of(peer.session, peer.key());
      this.process = lane.processWith(ids);
    }

    Sessions.@Nullable Row session() {
      return request.peer().session;
    }

    boolean hasTunnel() {
      Sessions.Row session = session();
      return session != null && !session.tunnels.isEmpty();
    }

    /// Resets the connection, now or as soon as it has a socket.
    void forbid() {
      isForbidden = true;
      resetIfForbidden();
    }

    void resetIfForbidden() {
      LocalSocket own = leg;
      if (isForbidden && own != null) {
        leg = null;
        own.socket().execute(() -> own.reset(ResetReason.DENIED));
      }
    }
  }

  /// One process of a broker, such as a pod.
  record BrokerProcess(ConnectionLane lane, long number) {}

  /// The process that has an id, and the number of its connections with that id.
  private static final class IdUse {
    final BrokerProcess process;
    int connections;

    IdUse(BrokerProcess process) {
      this.process = process;
    }
  }

  /// A superset of the services of its connections, so that most access checks need not visit them.
  final Set<Service> services = new HashSet<>();

  /// The requests that wait for DNS. They neither have room nor queue for it.
  final Map<TunnelPeer.Request, Service> resolving = new LinkedHashMap<>();

  private final Map<Object, IdUse> ids = new HashMap<>();

  /// By the places of their service. None is empty.
  private final Map<Places, WaitingLine> lines = new LinkedHashMap<>();

  private int waitingCount;
  private long processCount;

  boolean isEmpty() {
    return ids.isEmpty() && resolving.isEmpty();
  }

  /// Forgets the services that no connection has, so that reloads cannot make the set grow.
  ///
  /// @param open its connections that have room
  void recountServices(Stream<Entry> open) {
    services.clear();
    services.addAll(resolving.values());
    Stream.concat(open, waiting().stream()).forEach(entry -> services.add(entry.service));
  }

  private BrokerProcess processWith(List<Object> wanted) {
    for (Object each : wanted) {
      IdUse use = ids.get(each);
      if (use != null) {
        return use.process;
      }
    }
    return new BrokerProcess(this, processCount++);
  }

  void addIds(Entry entry) {
    for (Object each : entry.ids) {
      ids.computeIfAbsent(each, _ -> new IdUse(entry.process)).connections++;
    }
  }

  void removeIds(Entry entry) {
    for (Object each : entry.ids) {
      ids.computeIfPresent(each, (_, use) -> --use.connections == 0 ? null : use);
    }
  }

  /// The sessions that have probably died, as far as a waiter's own session shows, with their
  /// processes. A restarted broker has its old key, so it counts as the same process.
  Stream<Map.Entry<Sessions.Row, BrokerProcess>> abandonedBeside(Entry waiter, long nowMs) {
    Sessions.Row own = waiter.session();
    if (own == null) {
      return Stream.empty();
    }
    return ids.entrySet().stream()
        .filter(
            id ->
                id.getKey() instanceof Sessions.Row session
                    && session.isAbandonedBeside(own, nowMs))
        .map(id -> Map.entry((Sessions.Row) id.getKey(), id.getValue().process));
  }

  // ---- connections that wait

  int waitingCount() {
    return waitingCount;
  }

  /// A copy.
  List<Entry> waiting() {
    return lines.values().stream().flatMap(line -> line.entries().stream()).toList();
  }

  /// The connection that a full queue drops, from the longest line.
  Entry surplus() {
    return Collections.max(lines.values(), comparingInt(WaitingLine::size)).surplus();
  }

  /// @return its line
  WaitingLine addWaiting(Entry entry) {
    WaitingLine line = lines.computeIfAbsent(entry.places, places -> new WaitingLine(this, places));
    line.add(entry);
    waitingCount++;
    addIds(entry);
    return line;
  }

  /// @return its line
  WaitingLine removeWaiting(Entry entry) {
    WaitingLine line = requireNonNull(lines.get(entry.places));
    line.remove(entry);
    if (line.size() == 0) {
      lines.remove(entry.places);
    }
    waitingCount--;
    removeIds(entry);
    return line;
  }
}
