package org.beaconrelay.app.commands.broker;

import java.io.IOException;
import java.net.SocketAddress;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.beaconrelay.app.endpoint.EndpointProcess;
import org.beaconrelay.app.endpoint.EnrolledBroker;
import org.beaconrelay.app.options.BrokerOptions;
import org.beaconrelay.app.supervisor.FileWatch;
import org.beaconrelay.app.takeover.TakeOver;
import org.beaconrelay.app.terminal.KeyValueLine;
import org.beaconrelay.app.terminal.Terminal;
import org.beaconrelay.base.files.IoProblems;
import org.beaconrelay.base.pki.Sha256;
import org.beaconrelay.endpoint.broker.Broker;
import org.beaconrelay.endpoint.broker.SocketGroupException;
import org.beaconrelay.endpoint.status.EndpointObserver;
import org.beaconrelay.identity.invitation.BrokerMembership;
import org.jspecify.annotations.Nullable;

/// Builds a broker from its checked options.
///
/// @param watches see [EndpointProcess.Running]
record BrokerStarter(CheckedBroker checked, List<FileWatch> watches, Terminal terminal)
    implements EndpointProcess.Starter<BrokerConfig> {

  @Override
  public EndpointProcess.Running<BrokerConfig> start(EndpointObserver observer, TakeOver takeOver)
      throws IOException {
    BrokerMembership membership = checked.membership();
    keep(membership);
    Broker broker = listen(observer, takeOver.sockets());
    EnrolledBroker enrolled = membership == null ? null : new EnrolledBroker(broker, membership);
    // Another process can have saved a certificate since the check.
    if (enrolled != null
        && !enrolled
            .membership()
            .identity(Instant.now())
            .chain()
            .equals(checked.settings().identity().chain())) {
      enrolled.use(checked.endpoint());
    }
    return new EndpointProcess.Running<>(
        relays ->
            new KeyValueLine("ready")
                .add("listen", BrokerOptions.LISTEN.type().format(broker.listeners()))
                .add("relay", relays),
        broker,
        enrolled,
        config ->
            BrokerGrants.of(
                config.access(),
                broker.wantedListeners(),
                Sha256.of(broker.bridgeCa()),
                broker.status().bridges()),
        relays -> new BrokerReload(broker, relays, checked.endpoint(), terminal),
        watches);
  }

  private Broker listen(EndpointObserver observer, Map<SocketAddress, Integer> inherited)
      throws IOException {
    try {
      return Broker.start(checked.settings(), observer, inherited);
    } catch (IOException e) {
      String addresses = BrokerOptions.LISTEN.type().format(checked.settings().listen());
      String remedy =
          e.getCause() instanceof SocketGroupException
              ? "Choose one of this user's groups with --socket-group"
              : "Choose another address with --listen";
      throw new IOException(
          "cannot listen on %s: %s. %s".formatted(addresses, e.getMessage(), remedy), e);
    }
  }

  /// Writes the key to the directory of `--identity` before the key is first used.
  private static void keep(@Nullable BrokerMembership membership) throws IOException {
    if (membership != null) {
      try {
        membership.keep();
      } catch (IOException e) {
        throw new IOException("cannot write to --identity: " + IoProblems.text(e), e);
      }
    }
  }
}
