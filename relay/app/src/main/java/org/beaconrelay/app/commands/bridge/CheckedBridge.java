package org.beaconrelay.app.commands.bridge;

import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.beaconrelay.app.endpoint.CheckedEndpoint;
import org.beaconrelay.app.endpoint.EndpointProcess;
import org.beaconrelay.app.endpoint.OtherFiles;
import org.beaconrelay.app.log.AccessLog;
import org.beaconrelay.app.log.LogSettings;
import org.beaconrelay.app.options.BridgeOptions;
import org.beaconrelay.app.options.BridgeServices;
import org.beaconrelay.app.options.CheckedRole;
import org.beaconrelay.app.options.ConfigFile;
import org.beaconrelay.app.options.EndpointOptions;
import org.beaconrelay.app.options.Findings;
import org.beaconrelay.app.options.Purpose;
import org.beaconrelay.app.store.StoreClients;
import org.beaconrelay.app.supervisor.FileWatch;
import org.beaconrelay.app.terminal.Terminal;
import org.beaconrelay.base.files.IoProblems;
import org.beaconrelay.endpoint.bridge.Bridge;
import org.beaconrelay.endpoint.bridge.BrokerRules;
import org.beaconrelay.endpoint.bridge.NamedService;
import org.beaconrelay.identity.directory.BridgeFolder;
import org.beaconrelay.identity.store.ClientCertificate;
import org.beaconrelay.identity.store.KvEngine;
import org.beaconrelay.machines.bridge.ServiceLimits;
import org.beaconrelay.server.HostLimits;
import org.jspecify.annotations.Nullable;

/// A bridge whose options have passed the checks of the host.
///
/// @param store null unless its identity is in a secret store
public record CheckedBridge(
    BridgeConfig config,
    CheckedEndpoint endpoint,
    Bridge.Settings settings,
    ClientCertificate clientCertificate,
    @Nullable KvEngine store,
    LogSettings log)
    implements CheckedRole {

  /// @return null or not usable if `findings` has problems afterwards
  public static @Nullable CheckedBridge check(
      BridgeConfig config, Purpose purpose, Findings findings) {
    BridgeConfig.AtRestart fixed = config.atRestart();
    BridgeConfig.Access access = config.access();
    CheckedEndpoint endpoint =
        CheckedEndpoint.check(
            fixed.endpoint(), access.identity(), config.atReload().relays(), Map.of(), findings);
    checkLimits(config.atReload().limits(), findings);
    ClientCertificate own = fixed.clientCertificate().load(access.hasTlsServer(), findings);
    int tunnels =
        findings.orDerived(BridgeOptions.MAX_TUNNELS, fixed.maxTunnels(), MaxTunnels.ofThisHost());
    int perBroker =
        findings.orDerived(
            BridgeOptions.MAX_TUNNELS_PER_BROKER,
            fixed.maxTunnelsPerBroker(),
            Bridge.defaultMaxTunnelsPerBroker(tunnels));
    KvEngine store =
        access.store() == null ? null : StoreClients.ofBridge(access.store(), own, findings);
    Path directory = access.identity().directory();
    if (access.store() == null && directory != null && BridgeFolder.isImported(directory)) {
      findings.refuse(
          EndpointOptions.KEPT_IDENTITY,
          "was imported into a store, and revocations there do not arrive here. Replace it by"
              + " --identity-store. To go back instead, delete the file `imported` in this"
              + " directory, and repeat there what was revoked and invited in the store");
    }
    LogSettings log = fixed.log().check(purpose, findings);
    if (endpoint == null || access.services().services().isEmpty()) {
      return null;
    }
    BridgeStartFaults.find(endpoint, purpose, findings);
    Bridge.Settings settings =
        new Bridge.Settings(
            endpoint.route(),
            endpoint.identities(),
            withHealthChecks(access.services(), own),
            fixed.pool(),
            config.atReload().limits(),
            tunnels,
            perBroker,
            BrokerRules.CERTIFICATE_IS_ENOUGH,
            access.identity().requirePostQuantum());
    return new CheckedBridge(config, endpoint, settings, own, store, log);
  }

  static void checkLimits(ServiceLimits limits, Findings findings) {
    CheckedEndpoint.checkDescriptors(findings, limits.common(), HostLimits.readOpenFiles());
    new TreeMap<>(limits.ofServices())
        .forEach(
            (name, limit) -> {
              if (limit > limits.common()) {
                findings.warn(
                    "max-connections %s=%d has no effect: all services together have %d. Add a higher value without a name"
                        .formatted(name, limit, limits.common()));
              }
            });
  }

  static List<NamedService> withHealthChecks(BridgeServices all, ClientCertificate own) {
    return all.services().stream()
        .map(
            service -> {
              URI url = all.healthChecks().get(service.offeredName());
              return url == null ? service : service.withHealth(new HealthCheck.At(url, own));
            })
        .toList();
  }

  @Override
  public int run(Findings findings, @Nullable ConfigFile file, Terminal output) {
    Terminal terminal = log.destination().isStandardOutput() ? output.withoutOut() : output;
    AccessLog accessLog =
        AccessLog.of(
            log,
            (what, why) ->
                terminal.warn("access log: %s: %s".formatted(what, IoProblems.text(why))));
    List<FileWatch> watches =
        OtherFiles.watches(
            endpoint,
            config.access().store(),
            clientCertificate.files(),
            findings.warnings(),
            terminal::warn);
    return new EndpointProcess<BridgeConfig>(endpoint, terminal, accessLog)
        .run(config, findings.line(), file, new BridgeStarter(this, watches, accessLog, terminal));
  }
}
