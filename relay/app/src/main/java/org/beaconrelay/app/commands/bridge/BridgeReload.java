package org.beaconrelay.app.commands.bridge;

import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.beaconrelay.app.endpoint.CheckedEndpoint;
import org.beaconrelay.app.options.BridgeOptions;
import org.beaconrelay.app.options.BridgeServices;
import org.beaconrelay.app.options.OptionValues;
import org.beaconrelay.app.reload.Reloadable;
import org.beaconrelay.app.reload.Reloadable.Preparation;
import org.beaconrelay.app.reload.WithdrawalNotice;
import org.beaconrelay.app.store.ClientCertificates;
import org.beaconrelay.app.terminal.Terminal;
import org.beaconrelay.base.threads.Change;
import org.beaconrelay.endpoint.bridge.Bridge;
import org.beaconrelay.endpoint.bridge.NamedService;
import org.beaconrelay.identity.store.ClientCertificate;
import org.beaconrelay.machines.bridge.ServiceLimits;
import org.jspecify.annotations.Nullable;

/// The parts of a bridge that a reload changes: its limits, and its services.
///
/// **Thread:** confined to one.
final class BridgeReload {
  private final Bridge bridge;
  private final CheckedBridge config;
  private final Change.FollowUp publisher;
  private final Terminal terminal;
  private ClientCertificate clientCertificate;

  /// @param publisher runs when the bridge has its new services
  BridgeReload(Bridge bridge, CheckedBridge config, Change.FollowUp publisher, Terminal terminal) {
    this.bridge = bridge;
    this.config = config;
    this.publisher = publisher;
    this.terminal = terminal;
    this.clientCertificate = config.clientCertificate();
  }

  List<Reloadable> parts() {
    return List.of(
        new Reloadable(
            List.of(
                BridgeOptions.SERVICES,
                BridgeOptions.MAX_CONNECTIONS,
                BridgeOptions.HEALTH_CHECKS,
                BridgeOptions.SERVICE_TEST,
                BridgeOptions.SEND_PROXY,
                BridgeOptions.CALLER_ADDRESSES),
            this::nextServices));
  }

  /// Reads `--service` with all options for single services, at the start and at a reload.
  ///
  /// @return null if there are problems
  static @Nullable List<NamedService> readServices(OptionValues values, ClientCertificate own) {
    List<NamedService> services = BridgeServices.withOptions(values, BridgeServices.read(values));
    Map<String, URI> checks = BridgeServices.healthChecks(values, services);
    if (services == null) {
      return null;
    }
    return services.stream()
        .map(
            service -> {
              URI url = checks.get(service.offeredName());
              return url == null ? service : service.withHealth(new HealthCheck.At(url, own));
            })
        .toList();
  }

  private Preparation nextServices(OptionValues next) {
    ClientCertificate own = ClientCertificates.readAgain(next, clientCertificate);
    List<NamedService> services = readServices(next, own);
    ServiceLimits limits =
        new ServiceLimits(
            CheckedEndpoint.readMaxConnections(next, config.endpoint().role()),
            BridgeServices.limits(next, services));
    if (services == null) {
      return Preparation.NONE;
    }
    Duration drainTimeout = config.endpoint().drainTimeout();
    return change -> {
      try {
        bridge.prepareServices(services, limits, drainTimeout, change);
      } catch (IOException e) {
        throw new IOException("\"service\": " + e.getMessage(), e);
      }
      change.onCommit(() -> clientCertificate = own);
      change.afterCommit(
          () ->
              WithdrawalNotice.log(
                  bridge.withdrawnConnections(), "connection", drainTimeout, terminal));
      change.afterCommit(publisher);
    };
  }
}
