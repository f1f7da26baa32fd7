package org.beaconrelay.app.commands.relay;

import java.net.InetSocketAddress;
import java.util.Optional;
import org.beaconrelay.app.commands.doctor.Host;
import org.beaconrelay.app.log.LogSettings;
import org.beaconrelay.app.options.CheckedRole;
import org.beaconrelay.app.options.ConfigFile;
import org.beaconrelay.app.options.Findings;
import org.beaconrelay.app.options.RelayOptions;
import org.beaconrelay.app.terminal.ExitCode;
import org.beaconrelay.app.terminal.Terminal;
import org.beaconrelay.server.Relay;
import org.beaconrelay.server.RelayStartException;
import org.beaconrelay.server.settings.RelaySettings;
import org.beaconrelay.server.transport.EventLoops;
import org.beaconrelay.server.transport.Transport;
import org.jspecify.annotations.Nullable;

/// A relay whose options have passed the checks of the host.
///
/// @param tls the outer TLS of the settings
/// @param hashes the allowed info_hashes of the settings, or null
/// @param admin address of the admin port, if there is one
/// @param log the settings of the connection log
/// @param cluster the other replicas, or null
/// @param transportReason why the relay uses this transport
/// @param host the host that defaults depend on
public record CheckedRelay(
    RelayConfig config,
    RelaySettings settings,
    RelayTls tls,
    @Nullable HashList hashes,
    Optional<InetSocketAddress> admin,
    LogSettings log,
    @Nullable CheckedCluster cluster,
    String transportReason,
    Host host)
    implements CheckedRole {

  @Override
  public int run(Findings findings, @Nullable ConfigFile file, Terminal output) {
    Terminal terminal = log.destination().isStandardOutput() ? output.withoutOut() : output;
    EventLoops loops;
    try {
      loops = Relay.createLoops(settings.engine());
    } catch (RelayStartException e) {
      String why = String.valueOf(e.getMessage());
      if (settings.engine().transport() == Transport.EPOLL
          || Transport.IO_URING.label().equals(config.atRestart().engine().transport())) {
        terminal.complain(why + ". Choose another --transport, or fewer --event-loops");
        return ExitCode.UNAVAILABLE;
      }
      terminal.warn(why + ". The relay uses epoll instead");
      findings.show(RelayOptions.TRANSPORT, Transport.EPOLL.label());
      return new CheckedRelay(
              config,
              settings.withTransport(Transport.EPOLL),
              tls,
              hashes,
              admin,
              log,
              cluster,
              why,
              host)
          .run(findings, file, output);
    }
    return new RelayProcess(this, loops, terminal).run(findings, file);
  }
}
