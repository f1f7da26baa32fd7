package org.beaconrelay.app.commands.broker;

import java.io.IOException;
import java.net.SocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.beaconrelay.app.endpoint.CheckedEndpoint;
import org.beaconrelay.app.endpoint.EndpointGrants;
import org.beaconrelay.app.endpoint.EndpointProcess;
import org.beaconrelay.app.endpoint.EnrolledBroker;
import org.beaconrelay.app.endpoint.RelayDefaults;
import org.beaconrelay.app.options.BrokerOptions;
import org.beaconrelay.app.options.CertificateFiles;
import org.beaconrelay.app.options.CheckedRole;
import org.beaconrelay.app.options.EndpointOptions;
import org.beaconrelay.app.options.InvitationText;
import org.beaconrelay.app.options.Option;
import org.beaconrelay.app.options.OptionValues;
import org.beaconrelay.app.terminal.KeyValueLine;
import org.beaconrelay.app.terminal.Terminal;
import org.beaconrelay.base.files.IoProblems;
import org.beaconrelay.base.pki.PkiException;
import org.beaconrelay.base.pki.Sha256;
import org.beaconrelay.endpoint.broker.Broker;
import org.beaconrelay.endpoint.broker.Listener;
import org.beaconrelay.endpoint.broker.SocketAccess;
import org.beaconrelay.endpoint.broker.SocketGroupException;
import org.beaconrelay.endpoint.status.EndpointObserver;
import org.beaconrelay.identity.invitation.BrokerMembership;
import org.beaconrelay.identity.invitation.Invitation;
import org.beaconrelay.identity.store.JoinToken;
import org.beaconrelay.protocol.Role;
import org.jspecify.annotations.Nullable;

/// The configuration of a broker.
///
/// @param membership null if the broker has certificate files
public record CheckedBroker(
    CheckedEndpoint endpoint, Broker.Settings settings, @Nullable BrokerMembership membership)
    implements CheckedRole {
  public static final String ONLY_IN_MEMORY =
      "the certificate is only in memory, and this invitation works once: after a restart,"
          + " this broker needs a new one. Add --identity DIR, or use a reusable invitation";

  /// @return null if there are problems
  public static @Nullable CheckedBroker read(OptionValues values) {
    List<Listener> listen = values.find(BrokerOptions.LISTEN);
    Duration waitTimeout = values.get(BrokerOptions.WAIT_TIMEOUT);
    boolean isInvited = CheckedEndpoint.isKept(values);
    BrokerMembership membership = isInvited ? membership(values) : null;
    if (isInvited && membership == null) {
      return null;
    }
    readToken(values, membership);
    if (membership != null) {
      RelayDefaults.add(values, membership.relay());
    }
    CheckedEndpoint endpoint = CheckedEndpoint.read(values, Role.BROKER);
    if (endpoint == null || listen == null) {
      return null;
    }
    SocketAccess access = readSocketAccess(values);
    BrokerStartFaults.find(endpoint, listen, access);
    return new CheckedBroker(
        endpoint,
        new Broker.Settings(
            endpoint.relays(),
            endpoint.proxies(),
            endpoint.trust(),
            membership == null
                ? endpoint.identities().getFirst()
                : membership.identity(Instant.now()),
            listen,
            access,
            waitTimeout,
            /* dialsAhead= */ true,
            endpoint.maxConnections(),
            endpoint.requirePostQuantum()),
        membership);
  }

  static SocketAccess readSocketAccess(OptionValues values) {
    return new SocketAccess(
        values.find(BrokerOptions.SOCKET_MODE), values.find(BrokerOptions.SOCKET_GROUP));
  }

  private static @Nullable BrokerMembership membership(OptionValues values) {
    Invitation invitation =
        values.read(
            BrokerOptions.INVITE, text -> Invitation.parse(InvitationText.of(text, values)));
    Path directory = values.find(EndpointOptions.KEPT_IDENTITY);
    if (invitation == null && values.isGiven(BrokerOptions.INVITE)) {
      return null;
    }
    Option<?> source = invitation == null ? EndpointOptions.KEPT_IDENTITY : BrokerOptions.INVITE;
    try {
      BrokerMembership membership = BrokerMembership.open(directory, invitation, Instant.now());
      if (membership.isLostAtEnd()) {
        values.warn(ONLY_IN_MEMORY);
      }
      return membership;
    } catch (PkiException e) {
      values.refuse(source, e.problem());
      return null;
    }
  }

  /// Reads the token once now, so that a job with a wrong one fails at once.
  private static void readToken(OptionValues values, @Nullable BrokerMembership membership) {
    Path file = values.find(BrokerOptions.TOKEN_FILE);
    if (membership == null || !membership.needsToken()) {
      values.refuse(
          BrokerOptions.TOKEN_FILE,
          "has no effect without an invitation from `beacon invite --login`");
    } else if (file != null) {
      CertificateFiles.warnIfReadableByOthers(values::warn, "token", file);
      JoinToken token = new JoinToken(file, membership.audience());
      membership.setToken(token);
      String fault = token.fault();
      if (fault != null) {
        values.refuse(BrokerOptions.TOKEN_FILE, fault);
      }
    } else if (!values.isGiven(BrokerOptions.TOKEN_FILE)) {
      values.refuse(
          values.isGiven(BrokerOptions.INVITE)
              ? BrokerOptions.INVITE
              : EndpointOptions.KEPT_IDENTITY,
          "needs the token of this pod or CI job: add --token-file");
    }
  }

  private Broker listen(EndpointObserver observer, Map<SocketAddress, Integer> inherited)
      throws IOException {
    try {
      return Broker.start(settings, observer, inherited);
    } catch (IOException e) {
      String addresses = BrokerOptions.LISTEN.type().format(settings.listen());
      String remedy =
          e.getCause() instanceof SocketGroupException
              ? "Choose one of this user's groups with --socket-group"
              : "Choose another address with --listen";
      throw new IOException(
          "cannot listen on %s: %s. %s".formatted(addresses, e.getMessage(), remedy), e);
    }
  }

  @Override
  public int run(String configLine, Terminal terminal) {
    return new EndpointProcess("broker", endpoint, terminal)
        .run(
            configLine,
            (observer, takeOver) -> {
              keep();
              Broker broker = listen(observer, takeOver.sockets());
              EnrolledBroker enrolled =
                  membership == null ? null : new EnrolledBroker(broker, membership);
              if (enrolled != null
                  && !enrolled
                      .membership()
                      .identity(Instant.now())
                      .chain()
                      .equals(settings.identity().chain())) {
                enrolled.use(
                    endpoint); // another process has saved a certificate since the options were
                // read
              }
              return new EndpointProcess.Running(
                  relays ->
                      new KeyValueLine("ready")
                          .add("listen", BrokerOptions.LISTEN.type().format(broker.listeners()))
                          .add("relay", relays),
                  broker,
                  enrolled,
                  values ->
                      EndpointGrants.ofBroker(
                          endpoint,
                          values,
                          broker.wantedListeners(),
                          Sha256.of(broker.bridgeCa()),
                          broker.status().bridges()),
                  new BrokerReload(broker, endpoint, terminal).parts());
            });
  }

  /// Writes the key to the directory of `--identity` before the key is first used.
  private void keep() throws IOException {
    if (membership != null) {
      try {
        membership.keep();
      } catch (IOException e) {
        throw new IOException("cannot write to --identity: " + IoProblems.text(e), e);
      }
    }
  }
}
