package org.beaconrelay.simulation;

import static java.util.Objects.requireNonNull;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.beaconrelay.machines.CallerRefusal;
import org.beaconrelay.machines.Timeouts;
import org.beaconrelay.simulation.SimService.Target;
import org.jspecify.annotations.Nullable;

/// The reloads of a [RandomWorld]. They excuse one thing: a caller may be refused if a bridge lacks
/// its service, or has only just got it.
final class RandomReloads {
  /// The world in which the reloads happen.
  interface Host {
    /// Connects a caller with random scripts.
    ///
    /// @param idleMs for how long its connection stays open at least
    void call(SimBroker broker, String service, long idleMs);

    /// How long a broker may need for a new tunnel.
    long newTunnelMs();
  }

  private static final Target DEFAULT = Target.of(SimBridge.SERVICE);
  private static final Target DB = Target.of("db");

  /// No bridge starts with this one.
  private static final Target WEB = Target.of("web");

  private static final List<Target> SERVICES = List.of(DEFAULT, DB, WEB);

  /// The time for which a bridge lacks a service.
  private static final class Gap {
    long endMs = Excuses.LASTS;
  }

  private record Row(SimBridge bridge, String name) {}

  private final World world;
  private final Timeline time;
  private final Host host;
  private final boolean changesLimits;
  private final Map<Row, Gap> gaps = new HashMap<>();

  /// The relay that processes add and remove. All others stay, as the manual demands of one.
  private final @Nullable SimRelay spare;

  private boolean hasSettled;

  /// Create it after the relays, and before the processes.
  RandomReloads(World world, Host host, boolean changesLimits) {
    this.world = world;
    this.time = world.time;
    this.host = host;
    this.changesLimits = changesLimits;
    this.spare = time.oneIn(3) ? world.addRelay() : null;
    world.settings.drainTimeoutMs = time.pick(0, 5_000, 5_000, 5_000, 12_000);
    world.settings.listeners = SERVICES.stream().map(Target::wanted).toList();
    world.settings.serviceLimits = changesLimits ? pickServiceLimits() : Map.of();
  }

  private Map<String, Integer> pickServiceLimits() {
    Map<String, Integer> limits = new HashMap<>();
    for (Target service : SERVICES) {
      if (time.oneIn(3)) {
        limits.put(service.name(), time.pick(1, 2, 5));
      }
    }
    return limits;
  }

  /// Whether every process has this relay all the time.
  boolean isLasting(SimRelay relay) {
    return !relay.equals(spare);
  }

  void onStart(SimBridge bridge) {
    bridge.useServices(List.of(row(bridge, DEFAULT), row(bridge, DB)));
    beginGap(bridge, WEB);
  }

  /// Lets reloads happen at random times.
  void schedule(int withinMs) {
    if (spare != null) {
      world.living().stream().filter(_ -> time.oneIn(3)).forEach(each -> list(each, false));
    }
    for (int i = time.pick(1, 2, 4, 8); i > 0; i--) {
      time.afterMs(time.random.nextInt(withinMs), this::reload);
    }
  }

  /// The name that a caller asks for.
  String pickService() {
    return time.pick(List.of(DEFAULT, DEFAULT, DB, DB, WEB)).wanted();
  }

  /// One reload, with callers shortly before and after it. So it meets connections that are open,
  /// and those that queue, wait for DNS or connect.
  void reload() {
    Target service = time.pick(SERVICES);
    int leadMs = time.pick(1, 100, 1_000);
    for (int i = time.pick(0, 2, 4); i > 0; i--) {
      String wanted = time.oneIn(3) ? pickService() : service.wanted();
      long idleMs = time.pick(0, 8_000, 30_000);
      time.afterMs(
          time.random.nextInt(leadMs * 3 / 2 + 1),
          () -> host.call(time.pick(world.brokers), wanted, idleMs));
    }
    time.afterMs(leadMs, () -> change(service));
  }

  private void change(Target service) {
    if (hasSettled) {
      return;
    }
    if (changesLimits && time.oneIn(2)) {
      setLimits(time.pick(world.living()), time.pick(1, 2, 3, 10, 10_000));
    } else if (spare != null && time.oneIn(3)) {
      boolean isListed = time.random.nextBoolean();
      someOf(world.living()).forEach(each -> list(each, isListed));
    } else if (time.oneIn(4)) {
      withdrawListener(time.pick(world.brokers), service.wanted());
    } else {
      someOf(world.bridges).forEach(bridge -> changeService(bridge, service));
    }
  }

  private void setLimits(SimProcess process, int common) {
    process.setMaxConnections(
        common, process instanceof SimBridge ? pickServiceLimits() : Map.of());
  }

  private <T> List<T> someOf(List<T> all) {
    return time.oneIn(2) ? all : List.of(time.pick(all));
  }

  /// Often undoes a reload: before its drain timeout, at that very time, or after it.
  private void mayUndo(Runnable undo) {
    int drainMs = (int) world.settings.drainTimeoutMs;
    if (!time.oneIn(3)) {
      time.afterMs(
          time.oneIn(5) ? drainMs : time.random.nextInt(time.pick(50, 3_000, drainMs + 3_000)),
          undo);
    }
  }

  // ---- services

  private SimService row(SimBridge bridge, Target target) {
    return new SimService(bridge, target, time.pick(0, 0, 300, 3_000));
  }

  private void changeService(SimBridge bridge, Target service) {
    Target before = targetAt(bridge, service.name());
    if (before == null) {
      put(bridge, service, "adds");
      return;
    }
    switch (time.random.nextInt(5)) {
      case 0 -> put(bridge, before, "replaces");
      case 1, 2 -> {
        put(bridge, before.at((before.address() + 1) % 3), "moves");
        mayUndo(() -> put(bridge, before, "restores"));
      }
      default -> {
        remove(bridge, before);
        mayUndo(() -> put(bridge, before, "restores"));
      }
    }
  }

  private static @Nullable Target targetAt(SimBridge bridge, String name) {
    return bridge.services.stream()
        .filter(row -> row.name().equals(name))
        .map(row -> row.target)
        .findAny()
        .orElse(null);
  }

  private static List<SimService> othersThan(SimBridge bridge, Target service) {
    return bridge.services.stream().filter(row -> !row.name().equals(service.name())).toList();
  }

  private void put(SimBridge bridge, Target service, String verb) {
    world.log(bridge, "%s a service: %s".formatted(verb, service));
    List<SimService> rows = new ArrayList<>(othersThan(bridge, service));
    rows.add(row(bridge, service));
    bridge.useServices(rows);
    Gap gap = gaps.remove(new Row(bridge, service.name()));
    if (gap != null) {
      gap.endMs = time.nowMs();
      onNewTunnels(bridge);
    }
  }

  private void remove(SimBridge bridge, Target service) {
    List<SimService> rows = othersThan(bridge, service);
    if (!rows.isEmpty()) { // a configuration needs one
      world.log(bridge, "removes a service: " + service);
      bridge.useServices(rows);
      beginGap(bridge, service);
      onNewTunnels(bridge);
    }
  }

  private void beginGap(SimBridge bridge, Target service) {
    Gap gap = new Gap();
    gaps.put(new Row(bridge, service.name()), gap);
    world
        .excuses
        .add(_ -> true, () -> Math.min(gap.endMs, bridge.killedMs()), host.newTunnelMs())
        .onlyForCallersOf(service.wanted())
        .allow(CallerRefusal.UNKNOWN_SERVICE, CallerRefusal.NO_BRIDGE);
  }

  /// A peer learns of an earlier fault only when it has a tunnel again.
  private void onNewTunnels(SimProcess process) {
    world.excuses.addOutage(_ -> true, Math.max(time.nowMs(), process.stalledUntilMs));
  }

  // ---- listeners and relays

  private void withdrawListener(SimBroker broker, String service) {
    setListener(broker, service, false);
    mayUndo(() -> setListener(broker, service, true));
  }

  private void setListener(SimBroker broker, String service, boolean isOpen) {
    world.log(broker, "%s a listener: %s".formatted(isOpen ? "restores" : "withdraws", service));
    Set<String> closed = new HashSet<>(broker.closedListeners);
    if (isOpen ? closed.remove(service) : closed.add(service)) {
      broker.closeListeners(closed);
    }
  }

  private void list(SimProcess process, boolean isListed) {
    if (process.relays().contains(spare) != isListed) {
      world.log(process, "%s a relay: %s".formatted(isListed ? "adds" : "removes", spare));
      process.useRelaysExcept(isListed ? Set.of() : Set.of(requireNonNull(spare)));
      onNewTunnels(process);
    }
  }

  // ---- the end

  /// Gives all processes the same relays. Call it when the last one has started.
  void settle() {
    hasSettled = true;
    if (spare != null) {
      boolean stays = time.random.nextBoolean();
      world.living().forEach(each -> list(each, stays));
      if (!stays) {
        world.relays.remove(spare);
      }
    }
  }

  /// Invariant 13: a removed relay carries nothing, and nobody waits there.
  void checkRelaysAreLeft() {
    if (spare != null && !world.relays.contains(spare)) {
      time.require(
          spare.pairs().isEmpty() && spare.waitingBridges() == 0,
          spare,
          "is used after its removal");
    }
  }

  /// Invariant 14. No connection may be open, and the broker must have access.
  void checkLeakKeepsNobodyOut(SimBroker broker) {
    List<String> services = new ArrayList<>(offered());
    services.removeAll(broker.closedListeners);
    if (!changesLimits || services.size() < 2) {
      return;
    }
    String leaky = services.remove(time.random.nextInt(services.size()));
    world.living().forEach(each -> setLimits(each, time.pick(2, 3, 10, 20, 10_000)));
    world.excuses.allow(CallerRefusal.TOO_MANY_CONNECTIONS);
    time.run(1_000);
    IntStream.range(0, 25).forEach(_ -> host.call(broker, leaky, 2 * Timeouts.ROOM_MS));
    time.run(3_000);
    Exchange other = broker.call(time.pick(services), Script.sending(100), Script.answering(100));
    time.runUntil(other::isOver, Timeouts.ROOM_MS / 2);
    time.require(other.isWhole(), other, "is kept out by a leak to", '"' + leaky + '"');
  }

  /// The names that callers can ask for and get, because a bridge has it.
  List<String> offered() {
    return SERVICES.stream()
        .filter(
            service ->
                world.bridges.stream()
                    .anyMatch(each -> each.isAlive() && targetAt(each, service.name()) != null))
        .map(Target::wanted)
        .toList();
  }
}
