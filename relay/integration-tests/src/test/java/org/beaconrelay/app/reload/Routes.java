package org.beaconrelay.app.reload;

import java.util.HashSet;
import java.util.List;
import java.util.Set;

/// The files of bridge and broker at one time, and where they lead a caller.
record Routes(ConfigLines bridge, ConfigLines broker) {
  /// The service that a caller reaches.
  ///
  /// @param proxy as `--send-proxy` names the header
  record Target(String address, String proxy) {
    static final Target NONE = new Target("", "off");
  }

  /// Empty if the broker has no such listener.
  String service(String listener) {
    return broker.pairs("listen").getOrDefault(listener, "");
  }

  private Target ofService(String service) {
    return new Target(
        bridge.pairs("service").getOrDefault(service, ""),
        bridge.pairs("send-proxy").getOrDefault(service, "off"));
  }

  Target target(String listener) {
    return ofService(service(listener));
  }

  /// All that a caller may reach while these routes follow each other. The broker reads its table
  /// first, so the bridge's is never the older one.
  static Set<Target> targets(List<Routes> history, String listener) {
    Set<String> services = new HashSet<>();
    Set<Target> targets = new HashSet<>();
    for (Routes routes : history) {
      services.add(routes.service(listener));
      services.forEach(service -> targets.add(routes.ofService(service)));
    }
    return targets;
  }

  /// Whether a connection that began under these routes still has its access under the next ones.
  boolean continuesIn(Routes next, String listener) {
    return !target(listener).equals(Target.NONE)
        && next.service(listener).equals(service(listener))
        && next.target(listener).address().equals(target(listener).address())
        && (!listener.startsWith("unix:")
            || mode().equals("600")
            || next.mode().compareTo(mode()) >= 0);
  }

  String mode() {
    return broker.get("socket-mode").getFirst();
  }
}
