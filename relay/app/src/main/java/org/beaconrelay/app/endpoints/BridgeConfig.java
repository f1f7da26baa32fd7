package org.beaconrelay.app.endpoints;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import org.beaconrelay.app.options.BridgeOptions;
import org.beaconrelay.app.options.EndpointOptions;
import org.beaconrelay.app.options.OptionValues;
import org.beaconrelay.app.options.Service;
import org.beaconrelay.app.terminal.IoProblems;
import org.beaconrelay.app.terminal.KeyValueLine;
import org.beaconrelay.app.terminal.Terminal;
import org.beaconrelay.endpoint.bridge.Bridge;
import org.beaconrelay.endpoint.bridge.BrokerRules;
import org.beaconrelay.endpoint.bridge.CallerProxyHeader;
import org.beaconrelay.endpoint.bridge.NamedService;
import org.beaconrelay.endpoint.enrol.BridgeFolder;
import org.beaconrelay.endpoint.enrol.InvitedBrokers;
import org.beaconrelay.endpoint.pki.PkiException;
import org.beaconrelay.endpoint.status.EndpointObserver;
import org.beaconrelay.endpoint.tls.EndpointIdentity;
import org.beaconrelay.protocol.Role;
import org.beaconrelay.server.settings.AddressRange;
import org.jspecify.annotations.Nullable;

/// The configuration of a bridge.
record BridgeConfig(EndpointConfig endpoint, Bridge.Settings settings) implements Service {
  /// @return null if there are problems
  static @Nullable BridgeConfig read(OptionValues values) {
    EndpointConfig endpoint = EndpointConfig.read(values, Role.BRIDGE);
    List<NamedService> services = services(values);
    CallerProxyHeader proxyHeader = proxyHeader(values);
    int pool = values.get(BridgeOptions.POOL);
    int maxTunnels = values.get(BridgeOptions.MAX_TUNNELS_PER_BROKER);
    values.get(BridgeOptions.CERTIFICATE_LIFETIME);
    return endpoint == null || services == null
        ? null
        : new BridgeConfig(
            endpoint,
            new Bridge.Settings(
                endpoint.relays(),
                endpoint.proxies(),
                endpoint.trust(),
                endpoint.identities(),
                services,
                proxyHeader,
                pool,
                endpoint.maxConnections(),
                maxTunnels,
                BrokerRules.CERTIFICATE_IS_ENOUGH,
                endpoint.requirePostQuantum()));
  }

  private static @Nullable CallerProxyHeader proxyHeader(OptionValues values) {
    Optional<Integer> version = values.get(BridgeOptions.SEND_PROXY);
    List<AddressRange> callers = values.get(BridgeOptions.CALLER_ADDRESSES);
    if (version.isPresent() && callers.isEmpty()) {
      values.refuse(
          BridgeOptions.SEND_PROXY,
          "needs the networks of the callers: add --caller-addresses, such as 10.0.0.0/8");
    } else if (version.isEmpty() && !callers.isEmpty()) {
      values.refuse(BridgeOptions.CALLER_ADDRESSES, "has no effect without --send-proxy");
    }
    return version
        .map(
            known ->
                new CallerProxyHeader(
                    known, caller -> callers.stream().anyMatch(range -> range.contains(caller))))
        .orElse(null);
  }

  private static @Nullable List<NamedService> services(OptionValues values) {
    List<NamedService> services = values.find(BridgeOptions.SERVICES);
    if (services != null
        && services.size() > 1
        && services.stream()
                .map(NamedService::name)
                .filter(name -> !name.isEmpty())
                .distinct()
                .count()
            < services.size()) {
      values.refuse(
          BridgeOptions.SERVICES,
          "several services need different names, as in vault=127.0.0.1:8200");
      return null;
    }
    if (services != null && services.size() > Bridge.MAX_SERVICES) {
      values.refuse(
          BridgeOptions.SERVICES, "name at most %d services".formatted(Bridge.MAX_SERVICES));
      return null;
    }
    return services;
  }

  @Override
  public int run(String configLine, Terminal terminal) {
    KeyValueLine ready =
        new KeyValueLine("ready")
            .add("relay", endpoint.relayText())
            .add("service", BridgeOptions.SERVICES.type().format(settings.services()));
    Path directory = endpoint.values().find(EndpointOptions.KEPT_IDENTITY);
    return new EndpointProcess("bridge", endpoint, terminal)
        .run(
            configLine,
            (observer, _) ->
                directory == null
                    ? new EndpointProcess.Running(() -> ready, start(settings, observer), null)
                    : start(directory, observer, ready, terminal));
  }

  private static Bridge start(Bridge.Settings settings, EndpointObserver observer)
      throws IOException {
    Bridge bridge = Bridge.prepare(settings, observer);
    bridge.checkServices();
    return bridge;
  }

  private EndpointProcess.Running start(
      Path directory, EndpointObserver observer, KeyValueLine ready, Terminal terminal)
      throws IOException {
    Duration lifetime = endpoint.values().get(BridgeOptions.CERTIFICATE_LIFETIME);
    BridgeFolder folder = open(directory);
    RelayPublisher publisher =
        new RelayPublisher(
            folder, endpoint, e -> warnUnsaved(e, directory, terminal), terminal::warn);
    publisher.propose();
    InvitationWarnings.start(folder, terminal);
    EndpointIdentity identity = folder.newBridgeIdentity(lifetime);
    BrokerRules brokers =
        new InvitedBrokers(folder, lifetime, InstantSource.system(), terminal::inform);
    Bridge bridge = start(settings.with(identity, brokers), publisher.observer(observer));
    publisher.follow(bridge, observer::onReady);
    return new EndpointProcess.Running(
        () -> ready, bridge, new InvitingBridge(bridge, folder, lifetime, identity));
  }

  /// A bridge does not need what it saves there, so a full disk does not keep it from starting.
  private static void warnUnsaved(IOException e, Path directory, Terminal terminal) {
    terminal.warn(
        "--identity %s: cannot save the new relay options: %s. New invitations have the old ones, or are refused if there are none. Restart the bridge when the directory can be written"
            .formatted(directory, IoProblems.text(e)));
  }

  private static BridgeFolder open(Path directory) throws IOException {
    try {
      return BridgeFolder.openOrCreate(directory, InstantSource.system());
    } catch (PkiException e) {
      throw new IOException("%s: %s".formatted(directory, e.problem()), e);
    } catch (IOException e) {
      throw new IOException("--identity %s: %s".formatted(directory, IoProblems.text(e)), e);
    }
  }
}
