package org.beaconrelay.endpoint.broker;

import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.beaconrelay.base.threads.Change;
import org.beaconrelay.endpoint.dial.Access;
import org.beaconrelay.endpoint.dial.RelayRoute;
import org.beaconrelay.endpoint.dial.RelayTrial;
import org.beaconrelay.endpoint.dial.Relays;
import org.beaconrelay.endpoint.net.IoLoop;
import org.beaconrelay.endpoint.status.EndpointStatus;
import org.beaconrelay.machines.Route;
import org.beaconrelay.machines.broker.BrokerPlan;

/// The part of a broker that tests other relays, and changes to them.
///
/// **Thread:** any.
record BrokerRelays(
    Relays relays, BrokerDialler dialler, Enroller enroller, BrokerPlan plan, IoLoop loop) {
  /// See [Broker#prepareRelays].
  ///
  /// @param access with the trust of `next`
  /// @param services the services of the next listeners. Each that works now must keep a bridge.
  void prepare(
      RelayRoute next, Access access, List<String> services, EndpointStatus now, Change change)
      throws IOException, InterruptedException {
    if (now.tunnels() > 0 || (now.defersDials() && now.fault().isEmpty())) {
      Set<Route> kept =
          dialler.tunnels.all().stream()
              .filter(next::includes)
              .map(tunnel -> tunnel.link().route())
              .collect(Collectors.toSet());
      List<String> atRisk =
          services.stream()
              .filter(name -> now.bridges().stream().anyMatch(bridge -> bridge.reaches(name)))
              .filter(name -> !isOfferedThrough(kept, name))
              .toList();
      if (kept.isEmpty() || !atRisk.isEmpty()) {
        RelayTrial.run(
            next, "none of these relays leads to a bridge", new BridgeTrial(access, loop, atRisk));
      }
    } else if (now.hasRelay()) {
      RelayTrial.run(
          next,
          "none of these relays accepts this broker",
          replica -> BrokerLink.list(access, loop, replica));
    }
    change.onCommit(() -> use(next, access));
  }

  private boolean isOfferedThrough(Set<Route> routes, String service) {
    return plan.bridges().stream()
        .filter(bridge -> bridge.offer().has(service))
        .anyMatch(bridge -> bridge.usableRoutes().stream().anyMatch(routes::contains));
  }

  /// @param access with the trust of `next`
  void use(RelayRoute next, Access access) {
    boolean hasChanged = relays.use(next);
    dialler.use(access);
    if (hasChanged) {
      enroller.onRelaysChanged();
      dialler.lookUp(); // a broker that has its tunnels would not look for an added relay
      retireTunnels();
    }
  }

  void retireTunnels() {
    dialler.tunnels.retireOutside(relays.route());
  }
}
