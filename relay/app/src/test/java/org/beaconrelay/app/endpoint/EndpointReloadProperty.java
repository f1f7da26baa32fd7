package org.beaconrelay.app.endpoint;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.assertj.core.util.introspection.FieldSupport;
import org.beaconrelay.app.fixtures.TestPki;
import org.beaconrelay.app.options.EndpointOptions;
import org.beaconrelay.app.options.OptionSet;
import org.beaconrelay.app.options.RoleConfig;
import org.beaconrelay.app.options.ServiceCommand;
import org.beaconrelay.app.reload.ReloadProperty;
import org.beaconrelay.app.takeover.TakeOver;
import org.beaconrelay.app.terminal.Terminal;
import org.beaconrelay.endpoint.Endpoint;
import org.beaconrelay.endpoint.dial.RelayRoute;
import org.beaconrelay.endpoint.dial.Relays;
import org.beaconrelay.endpoint.status.EndpointObserver;
import org.beaconrelay.endpoint.status.EndpointStatus;

/// The part of [ReloadProperty] that bridge and broker have in common. No relay answers them, so
/// they accept each change of their relays without a trial.
public abstract class EndpointReloadProperty<C extends RoleConfig> extends ReloadProperty<C> {
  protected EndpointReloadProperty(ServiceCommand<C> command, OptionSet options) {
    super(command, options);
  }

  /// @param keyUsage the extended key usage of the role's certificate
  protected final void drawEndpointOptions(String keyUsage)
      throws IOException, InterruptedException {
    TestPki.create(folder).issue("own", "extendedKeyUsage=" + keyUsage);
    draw(EndpointOptions.CA, folder.resolve("ca.pem").toString());
    draw(EndpointOptions.CERT, folder.resolve("own.pem").toString());
    draw(EndpointOptions.KEY, folder.resolve("own.key").toString());
    draw(EndpointOptions.SHOW_NAMES, "on");
    draw(EndpointOptions.REQUIRE_POST_QUANTUM, ABSENT, "on");
    draw(EndpointOptions.RELAY_TLS, ABSENT, ABSENT, "off");

    String one = closedPort();
    String other = closedPort();
    draw(EndpointOptions.RELAYS, one, other, one + "," + other);
    String pin = "a".repeat(64);
    draw(EndpointOptions.RELAY_PIN, ABSENT, pin, "A".repeat(64), pin + "," + "b".repeat(64));
  }

  /// The state that only this role has.
  protected abstract Map<String, ?> stateOf(Endpoint endpoint) throws IOException;

  /// Does the steps of [EndpointProcess] that a reload depends on.
  protected final Started<C> start(
      CheckedEndpoint checked, EndpointProcess.Starter<C> starter, Terminal terminal)
      throws IOException {
    EndpointProcess.Running<C> running =
        starter.start(EndpointObserver.SILENT, TakeOver.begin("role", Optional.empty(), terminal));
    Endpoint endpoint = running.endpoint();
    endpoint.startListening();
    ConfigInUse inUse = new ConfigInUse(checked);
    return new Started<>(
        running.reloadable().apply(new RelayReload(inUse, null)),
        config -> {
          RelayRoute route = field(endpoint, "relays", Relays.class).route();
          assertThat(inUse.get().route()).as("the route for the next renewal").isEqualTo(route);
          EndpointStatus.Connections connections = endpoint.status().connections();
          Map<String, Object> state = new HashMap<>(stateOf(endpoint));
          state.put("relays", Set.copyOf(route.relays()));
          state.put("trust", route.trust());
          state.put("limit", connections.limit());
          state.put("limits of services", connections.serviceLimits());
          state.put("grants", Set.copyOf(running.grants().apply(config).all()));
          return state;
        },
        endpoint::close);
  }

  /// Reads running state that no method of the product needs to show.
  protected static <T> T field(Endpoint endpoint, String path, Class<T> type) {
    return FieldSupport.extraction().fieldValue(path, type, endpoint);
  }
}
