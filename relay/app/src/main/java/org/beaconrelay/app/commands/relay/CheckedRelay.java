package org.beaconrelay.app.commands.relay;

import java.net.InetSocketAddress;
import java.util.Optional;
import org.beaconrelay.app.commands.doctor.Host;
import org.beaconrelay.app.log.LogSettings;
import org.beaconrelay.app.options.CheckedRole;
import org.beaconrelay.app.options.OptionValues;
import org.beaconrelay.app.options.RelayOptions;
import org.beaconrelay.app.terminal.ExitCode;
import org.beaconrelay.app.terminal.Terminal;
import org.beaconrelay.server.Relay;
import org.beaconrelay.server.RelayStartException;
import org.beaconrelay.server.settings.RelaySettings;
import org.beaconrelay.server.transport.EventLoops;
import org.beaconrelay.server.transport.Transport;
import org.jspecify.annotations.Nullable;

/// A valid configuration of a relay.
///
/// @param tls the outer TLS of the settings
/// @param hashes the allowed info_hashes of the settings, or null
/// @param admin address of the admin port, if there is one
/// @param log what is logged about links
/// @param cluster the other replicas, or null
/// @param transportReason why the relay uses this transport
/// @param host the host that defaults depend on
/// @param values what the configuration was made from
public record CheckedRelay(
    RelaySettings settings,
    RelayTls tls,
    @Nullable HashList hashes,
    Optional<InetSocketAddress> admin,
    LogSettings log,
    @Nullable CheckedCluster cluster,
    String transportReason,
    Host host,
    OptionValues values)
    implements CheckedRole {

  @Override
  public int run(String configLine, Terminal terminal) {
    EventLoops loops;
    try {
      loops = Relay.createLoops(settings.engine());
    } catch (RelayStartException e) {
      String why = String.valueOf(e.getMessage());
      if (settings.engine().transport() == Transport.EPOLL
          || !values.get(RelayOptions.TRANSPORT).equals("auto")) {
        terminal.complain(why + ". Choose another --transport, or fewer --event-loops");
        return ExitCode.UNAVAILABLE;
      }
      terminal.warn(why + ". The relay uses epoll instead");
      values.show(RelayOptions.TRANSPORT, Transport.EPOLL.label());
      return new CheckedRelay(
              settings.withTransport(Transport.EPOLL),
              tls,
              hashes,
              admin,
              log,
              cluster,
              why,
              host,
              values)
          .run(values.line(), terminal);
    }
    return new RelayProcess(this, loops, terminal).run(configLine);
  }
}
