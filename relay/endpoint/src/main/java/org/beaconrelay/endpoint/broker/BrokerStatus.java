package org.beaconrelay.endpoint.broker;

import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.beaconrelay.endpoint.dial.OpenTunnel;
import org.beaconrelay.endpoint.dial.Relays;
import org.beaconrelay.endpoint.dial.TunnelsByRelay;
import org.beaconrelay.endpoint.status.BridgeStatus;
import org.beaconrelay.endpoint.status.EndpointStatus;
import org.beaconrelay.endpoint.status.EventRecord;
import org.beaconrelay.endpoint.status.Reachability;
import org.beaconrelay.machines.broker.BridgeReport;
import org.beaconrelay.machines.broker.BrokerPlan;
import org.beaconrelay.machines.session.MemoryBudget;
import org.beaconrelay.protocol.BridgeTag;
import org.beaconrelay.protocol.Role;

/// The source of a broker's [EndpointStatus], which it reads from the broker's parts.
///
/// **Thread:** any.
record BrokerStatus(
    CallerListeners listeners,
    Relays relays,
    Reachability bridge,
    BrokerDialler dialler,
    BrokerPlan plan,
    EventRecord events,
    MemoryBudget memory) {
  EndpointStatus read(long nowMs) {
    List<OpenTunnel> tunnels = dialler.tunnels.all();
    return new EndpointStatus(
        Role.BROKER,
        "",
        relays.status(),
        List.of(bridge.status()),
        bridges(),
        listeners.table().services(),
        dialler.listenerFault(),
        Collections::emptySortedMap,
        tunnels.size(),
        plan.defersDials(),
        dialler.tunnels.counts(),
        dialler.tunnels::countKeyExchanges,
        events.sessions(plan.sessions(), memory, nowMs, TunnelsByRelay.roundTrips(tunnels)),
        events.connections(
            plan.openCallers(), plan.waitingCallers(), plan.maxConnections(), Map.of()),
        events.outages(),
        events.problems(),
        events.last(),
        dialler.access().identity().expiring());
  }

  /// Whether no bridge offers the service of some listener.
  boolean lacksService() {
    List<BridgeStatus> bridges = bridges();
    return listeners.table().services().stream()
        .anyMatch(service -> EndpointStatus.leadsNowhere(service, bridges));
  }

  List<BridgeStatus> bridges() {
    return plan.bridges().stream().map(this::statusOf).toList();
  }

  private BridgeStatus statusOf(BridgeReport bridge) {
    return new BridgeStatus(
        BridgeTag.format(bridge.tag()),
        stateOf(bridge),
        List.copyOf(bridge.offer().names()),
        bridge.offer().has("") ? bridge.offer().resolve("") : null,
        List.copyOf(bridge.notice().unreachable().names()),
        bridge.tunnels(),
        bridge.connections());
  }

  private static BridgeStatus.State stateOf(BridgeReport bridge) {
    if (bridge.tunnels() == 0) {
      return BridgeStatus.State.LOST;
    }
    if (bridge.stops()) {
      return BridgeStatus.State.STOPPING;
    }
    return bridge.notice().isFull() ? BridgeStatus.State.FULL : BridgeStatus.State.READY;
  }
}
