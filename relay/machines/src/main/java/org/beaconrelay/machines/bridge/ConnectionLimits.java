package org.beaconrelay.machines.bridge;

import static java.util.Comparator.comparingInt;

import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntSupplier;
import java.util.stream.Stream;
import org.beaconrelay.machines.ServiceReserve;
import org.beaconrelay.machines.bridge.ConnectionLane.BrokerProcess;
import org.beaconrelay.machines.bridge.ConnectionLane.Entry;
import org.jspecify.annotations.Nullable;

/// The rules of a bridge's `--max-connections`: which connection has room, and which one gives way
/// to a caller that has waited. A connection takes one of the common [Places], and one of those of
/// its service. The [ConnectionQueue] decides when.
///
/// **Thread:** the loop of the plan.
final class ConnectionLimits {
  /// How a connection that has waited gets room.
  ///
  /// @param victim the connection to reset; null if a place of the [ServiceReserve] is free
  /// @param why for the operator
  record Claim(@Nullable Entry victim, String why) {
    private static final Claim FREE_PLACE = new Claim(null, "");
  }

  final Places common;
  private final IntSupplier brokers;

  /// Also of removed services that still have connections.
  private final Map<String, Places> byService = new LinkedHashMap<>();

  /// The places of the services that callers can ask for.
  private List<Places> offered = List.of();

  /// @param brokers the number of brokers that are connected
  ConnectionLimits(IntSupplier brokers) {
    this.common = new Places("", 0, brokers);
    this.brokers = brokers;
  }

  /// No connection may wait for a service that this table lacks.
  void onTable(ServiceTable<?> table) {
    byService.values().removeIf(places -> places.open() == 0 && table.find(places.service) == null);
    offered = table.rows().stream().map(row -> placesOf(row.name())).toList();
    common.limit = table.limits().common();
    table.rows().forEach(row -> placesOf(row.name()).limit = table.limitOf(row));
  }

  Places placesOf(String service) {
    return byService.computeIfAbsent(service, name -> new Places(name, Places.UNLIMITED, brokers));
  }

  List<Places> offered() {
    return offered;
  }

  /// The service with the most connections.
  Places largest() {
    return Collections.max(byService.values(), comparingInt(places -> places.open()));
  }

  // ---- who has room

  boolean hasRoom(ConnectionLane lane, Places service) {
    return hasRoomWithReserve(lane, service)
        && ServiceReserve.hasRoom(
            common.limit,
            common.open(),
            service.open(),
            offered.stream().mapToInt(each -> each.open()));
  }

  /// A broker may exceed its share for a service to which it has few connections. Otherwise its
  /// other services could keep that one out.
  private boolean hasRoomWithReserve(ConnectionLane lane, Places service) {
    return service.hasRoomFor(lane)
        && common.open() < common.limit
        && (common.isBelowShare(lane) || service.heldBy(lane) < reserve());
  }

  private int reserve() {
    return ServiceReserve.of(common.limit);
  }

  /// Whether a connection to this service that begins or ends now can change [#hasRoom].
  boolean isTight(Places service) {
    return service.open() >= service.share()
        || common.open() >= Math.min(common.share(), common.limit - reserve());
  }

  /// The limit that a broker's callers of a service wait for.
  Places bottleneck(ConnectionLane lane, Places service) {
    return service.limit == Places.UNLIMITED || service.hasRoomFor(lane) ? common : service;
  }

  /// The number of open connections from which on this one has no room. Unlike the number of now,
  /// it lets the log see that a warning repeats.
  int threshold(Entry waiter) {
    Places full = bottleneck(waiter.lane, waiter.places);
    return full.open() >= full.limit
        ? full.open()
        : full.isBelowShare(waiter.lane) ? full.limit - reserve() : full.share();
  }

  // ---- who gives way

  /// @return null if the waiter has to go on waiting
  @Nullable Claim claimOf(Entry waiter, long nowMs) {
    Places own = waiter.places;
    if (common.open() > common.limit || own.open() > own.limit) {
      return null; // after a reload: a lower limit ends no connection
    }
    Places full = bottleneck(waiter.lane, own);
    Claim claim = claimOfAbandoned(waiter, full, nowMs);
    if (claim == null) {
      claim = claimOfProcess(waiter, full);
    }
    if (claim == null && full == common) {
      claim = claimOfService(own);
    }
    // The reserve must cost no connection, and must not keep a broker out.
    return (claim != null || common.isCrowdedOut(waiter.lane))
            && hasRoomWithReserve(waiter.lane, own)
        ? Claim.FREE_PLACE
        : claim;
  }

  /// The connections of a killed process stay for a minute, because they might continue.
  private @Nullable Claim claimOfAbandoned(Entry waiter, Places full, long nowMs) {
    return waiter
        .lane
        .abandonedBeside(waiter, nowMs)
        .flatMap(
            session ->
                full.connectedOf(session.getValue())
                    .filter(entry -> entry.session() == session.getKey()))
        .filter(victim -> !takesReserve(waiter, victim.places))
        .findFirst()
        .map(
            victim ->
                new Claim(
                    victim,
                    "it has no tunnel, and a caller of %s waits for its place"
                        .formatted(waiter.request.peer())))
        .orElse(null);
  }

  /// Whether that service could claim the place back at once.
  private boolean takesReserve(Entry waiter, Places from) {
    return from != waiter.places && isOwed(from.open() - 1, waiter.places.open() + 1);
  }

  private @Nullable Claim claimOfProcess(Entry waiter, Places full) {
    BrokerProcess yielder = full.yielderTo(waiter);
    if (yielder == null) {
      return null;
    }
    Places from =
        full == common
            ? Collections.max(byService.values(), comparingInt(each -> each.heldBy(yielder)))
            : full;
    Entry victim = from.newestOf(yielder);
    // Compare the keys: after a renewal, two sessions of one process can look like two processes.
    if (victim == null
        || victim.request.peer().key().equals(waiter.request.peer().key())
        || takesReserve(waiter, from)) {
      return null;
    }
    return new Claim(
        victim,
        victim.lane == waiter.lane
            ? "a process of %s has left no room for the others".formatted(victim.request.peer())
            : "its broker has left no room for others");
  }

  /// The reserve can be in use: by other services, by those who would otherwise have displaced a
  /// connection, or from before a reload.
  private @Nullable Claim claimOfService(Places own) {
    Places largest = largest();
    Entry victim =
        isOwed(own.open(), largest.open()) ? largest.newestOf(largest.largestProcess()) : null;
    return victim == null ? null : new Claim(victim, "its service has left no room for others");
  }

  /// Whether a service with so few connections may displace one of a service with so many.
  private boolean isOwed(int few, int many) {
    return few < reserve() && many > few + 1;
  }

  // ---- taking and leaving places

  private Stream<Places> placesOf(Entry entry) {
    return Stream.of(common, entry.places);
  }

  void enter(Entry entry) {
    hold(entry);
    placesOf(entry).forEach(Places::take);
  }

  /// Gives the victim's places straight to the waiter. If they became free first, another
  /// connection would take them.
  void replace(Entry victim, Entry waiter) {
    release(victim);
    hold(waiter);
    victim.successor = waiter;
    if (waiter.places != victim.places) {
      waiter.places.take();
    }
  }

  void leave(Entry entry) {
    if (entry.successor == null) {
      release(entry);
      placesOf(entry).forEach(Places::free);
    } else if (entry.successor.places != entry.places) {
      entry.places.free();
    }
  }

  private void hold(Entry entry) {
    placesOf(entry).forEach(places -> places.hold(entry));
    entry.lane.addIds(entry);
  }

  private void release(Entry entry) {
    placesOf(entry).forEach(places -> places.release(entry));
    entry.lane.removeIds(entry);
  }
}
