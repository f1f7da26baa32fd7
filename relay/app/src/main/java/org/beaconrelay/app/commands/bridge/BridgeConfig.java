package org.beaconrelay.app.commands.bridge;

import java.time.Duration;
import org.beaconrelay.app.endpoint.EndpointConfig;
import org.beaconrelay.app.endpoint.IdentityConfig;
import org.beaconrelay.app.endpoint.RelayNames;
import org.beaconrelay.app.options.BridgeOptions;
import org.beaconrelay.app.options.BridgeServices;
import org.beaconrelay.app.options.EndpointOptions;
import org.beaconrelay.app.options.LogConfig;
import org.beaconrelay.app.options.OptionReader;
import org.beaconrelay.app.options.OptionSet;
import org.beaconrelay.app.options.RoleConfig;
import org.beaconrelay.app.options.StoreOptions;
import org.beaconrelay.app.store.ClientCertificateConfig;
import org.beaconrelay.app.store.StoreConfig;
import org.beaconrelay.app.terminal.LogLevel;
import org.beaconrelay.machines.bridge.ServiceLimits;
import org.beaconrelay.protocol.Role;
import org.jspecify.annotations.Nullable;

/// The options of a bridge.
public record BridgeConfig(AtRestart atRestart, AtReload atReload, Access access)
    implements RoleConfig {

  /// @param maxTunnels null for a default that fits the host
  /// @param maxTunnelsPerBroker null for a default that fits `maxTunnels`
  public record AtRestart(
      EndpointConfig endpoint,
      int pool,
      @Nullable Integer maxTunnels,
      @Nullable Integer maxTunnelsPerBroker,
      Duration certificateLifetime,
      Duration storeMaxAge,
      ClientCertificateConfig clientCertificate,
      LogConfig log) {}

  public record AtReload(RelayNames relays, ServiceLimits limits, LogLevel logLevel) {}

  /// The source of the [BridgeGrants]. A reload applies the services, and the rest needs a restart.
  ///
  /// @param store null unless the identity is in a secret store
  public record Access(
      IdentityConfig identity, @Nullable StoreConfig store, BridgeServices services) {
    /// Whether the bridge needs a client certificate.
    boolean hasTlsServer() {
      return services.hasTlsCheck() || (store != null && store.place().hasTls());
    }
  }

  public static BridgeConfig parse(OptionReader in) {
    EndpointConfig endpoint = EndpointConfig.parse(in);
    Access access =
        new Access(
            IdentityConfig.parse(in, Role.BRIDGE),
            StoreConfig.ofBridge(in),
            in.atReload(BridgeServices::parse));
    if (access.store() != null) {
      in.refuse(
          EndpointOptions.KEPT_IDENTITY,
          "cannot be combined with --identity-store: remove one of them");
    }
    return new BridgeConfig(
        new AtRestart(
            endpoint,
            in.get(BridgeOptions.POOL),
            in.find(BridgeOptions.MAX_TUNNELS),
            in.find(BridgeOptions.MAX_TUNNELS_PER_BROKER),
            in.get(BridgeOptions.CERTIFICATE_LIFETIME),
            in.get(StoreOptions.MAX_AGE),
            ClientCertificateConfig.parse(in, access.hasTlsServer()),
            LogConfig.ofBridge(in)),
        in.atReload(
            _ ->
                new AtReload(
                    RelayNames.parse(in, endpoint, /* isInvited= */ false),
                    access.services().parseLimits(in),
                    in.get(OptionSet.LOG_LEVEL))),
        access);
  }

  @Override
  public LogLevel logLevel() {
    return atReload.logLevel();
  }
}
