package org.beaconrelay.app.commands.broker;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.beaconrelay.app.endpoint.EndpointConfig;
import org.beaconrelay.app.endpoint.IdentityConfig;
import org.beaconrelay.app.endpoint.RelayNames;
import org.beaconrelay.app.options.BrokerOptions;
import org.beaconrelay.app.options.OnHost;
import org.beaconrelay.app.options.OptionReader;
import org.beaconrelay.app.options.OptionSet;
import org.beaconrelay.app.options.RoleConfig;
import org.beaconrelay.app.terminal.LogLevel;
import org.beaconrelay.endpoint.broker.Listener;
import org.beaconrelay.endpoint.broker.SocketAccess;
import org.beaconrelay.protocol.Role;
import org.jspecify.annotations.Nullable;

/// The options of a broker.
public record BrokerConfig(AtRestart atRestart, AtReload atReload, Access access)
    implements RoleConfig {

  public record AtRestart(
      EndpointConfig endpoint, Duration waitTimeout, @Nullable Path tokenFile) {}

  public record AtReload(RelayNames relays, int maxConnections, LogLevel logLevel) {}

  /// The source of the [BrokerGrants]. A reload applies the listeners, and the identity needs a
  /// restart.
  public record Access(IdentityConfig identity, Listeners listeners) {}

  public record Listeners(OnHost<List<Listener>> addresses, SocketAccess socketAccess) {
    private static Listeners parse(OptionReader in) {
      return new Listeners(
          in.onHost(BrokerOptions.LISTEN),
          new SocketAccess(
              in.find(BrokerOptions.SOCKET_MODE), in.find(BrokerOptions.SOCKET_GROUP)));
    }
  }

  public static BrokerConfig parse(OptionReader in) {
    EndpointConfig endpoint = EndpointConfig.parse(in);
    IdentityConfig identity = IdentityConfig.parse(in, Role.BROKER);
    return new BrokerConfig(
        new AtRestart(
            endpoint, in.get(BrokerOptions.WAIT_TIMEOUT), in.find(BrokerOptions.TOKEN_FILE)),
        in.atReload(
            _ ->
                new AtReload(
                    RelayNames.parse(in, endpoint, identity.isKept()),
                    in.get(BrokerOptions.MAX_CONNECTIONS),
                    in.get(OptionSet.LOG_LEVEL))),
        new Access(identity, in.atReload(Listeners::parse)));
  }

  @Override
  public LogLevel logLevel() {
    return atReload.logLevel();
  }
}
