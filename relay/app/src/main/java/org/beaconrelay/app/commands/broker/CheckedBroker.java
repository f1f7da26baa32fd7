package org.beaconrelay.app.commands.broker;

import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.beaconrelay.app.endpoint.CheckedEndpoint;
import org.beaconrelay.app.endpoint.EndpointProcess;
import org.beaconrelay.app.endpoint.IdentityConfig;
import org.beaconrelay.app.endpoint.OtherFiles;
import org.beaconrelay.app.options.BrokerOptions;
import org.beaconrelay.app.options.CertificateFiles;
import org.beaconrelay.app.options.CheckedRole;
import org.beaconrelay.app.options.ConfigFile;
import org.beaconrelay.app.options.EndpointOptions;
import org.beaconrelay.app.options.Findings;
import org.beaconrelay.app.options.InvitationText;
import org.beaconrelay.app.options.Option;
import org.beaconrelay.app.options.Purpose;
import org.beaconrelay.app.supervisor.FileWatch;
import org.beaconrelay.app.terminal.Terminal;
import org.beaconrelay.base.pki.PkiException;
import org.beaconrelay.endpoint.broker.Broker;
import org.beaconrelay.endpoint.broker.Listener;
import org.beaconrelay.endpoint.broker.SocketAccess;
import org.beaconrelay.identity.invitation.BrokerMembership;
import org.beaconrelay.identity.invitation.Invitation;
import org.beaconrelay.identity.store.JoinToken;
import org.beaconrelay.server.HostLimits;
import org.jspecify.annotations.Nullable;

/// A broker whose options have passed the checks of the host.
///
/// @param membership null if the broker has certificate files
public record CheckedBroker(
    BrokerConfig config,
    CheckedEndpoint endpoint,
    Broker.Settings settings,
    @Nullable BrokerMembership membership)
    implements CheckedRole {
  public static final String ONLY_IN_MEMORY =
      "the certificate is only in memory, and this invitation works once: after a restart,"
          + " this broker needs a new one. Add --identity DIR, or use a reusable invitation";

  /// @return null or not usable if `findings` has problems afterwards
  public static @Nullable CheckedBroker check(
      BrokerConfig config, Purpose purpose, Findings findings) {
    IdentityConfig identity = config.access().identity();
    List<Listener> listeners = config.access().listeners().addresses().find(findings);
    BrokerMembership membership = identity.isKept() ? membership(identity, findings) : null;
    if (identity.isKept() && membership == null) {
      return null;
    }
    readToken(config.atRestart().tokenFile(), membership, findings);
    CheckedEndpoint endpoint =
        CheckedEndpoint.check(
            config.atRestart().endpoint(),
            identity,
            config.atReload().relays(),
            membership == null ? Map.of() : membership.relay(),
            findings);
    int maxConnections = config.atReload().maxConnections();
    CheckedEndpoint.checkDescriptors(findings, maxConnections, HostLimits.readOpenFiles());
    if (endpoint == null || listeners == null) {
      return null;
    }
    SocketAccess socketAccess = config.access().listeners().socketAccess();
    BrokerStartFaults.find(endpoint, listeners, socketAccess, purpose, findings);
    Broker.Settings settings =
        new Broker.Settings(
            endpoint.route(),
            membership == null
                ? endpoint.identities().getFirst()
                : membership.identity(Instant.now()),
            listeners,
            socketAccess,
            config.atRestart().waitTimeout(),
            /* dialsAhead= */ true,
            maxConnections,
            identity.requirePostQuantum());
    return new CheckedBroker(config, endpoint, settings, membership);
  }

  private static @Nullable BrokerMembership membership(IdentityConfig identity, Findings findings) {
    Invitation invitation =
        findings.read(
            BrokerOptions.INVITE,
            identity.invitation(),
            text -> Invitation.parse(InvitationText.of(text, findings)));
    if (invitation == null && findings.isGiven(BrokerOptions.INVITE)) {
      return null;
    }
    Option<?> source = invitation == null ? EndpointOptions.KEPT_IDENTITY : BrokerOptions.INVITE;
    try {
      BrokerMembership membership =
          BrokerMembership.open(identity.directory(), invitation, Instant.now());
      if (membership.isLostAtEnd()) {
        findings.warn(ONLY_IN_MEMORY);
      }
      return membership;
    } catch (PkiException e) {
      findings.refuse(source, e.problem());
      return null;
    }
  }

  /// Reads the token once now, so that a job with a wrong one fails at once.
  private static void readToken(
      @Nullable Path file, @Nullable BrokerMembership membership, Findings findings) {
    if (membership == null || !membership.needsToken()) {
      findings.refuse(
          BrokerOptions.TOKEN_FILE,
          "has no effect without an invitation from `beacon invite --login`");
    } else if (file != null) {
      CertificateFiles.warnIfReadableByOthers(findings::warn, "token", file);
      JoinToken token = new JoinToken(file, membership.audience());
      membership.setToken(token);
      String fault = token.fault();
      if (fault != null) {
        findings.refuse(BrokerOptions.TOKEN_FILE, fault);
      }
    } else if (!findings.isGiven(BrokerOptions.TOKEN_FILE)) {
      findings.refuse(
          findings.isGiven(BrokerOptions.INVITE)
              ? BrokerOptions.INVITE
              : EndpointOptions.KEPT_IDENTITY,
          "needs the token of this pod or CI job: add --token-file");
    }
  }

  @Override
  public int run(Findings findings, @Nullable ConfigFile file, Terminal terminal) {
    Path tokenFile = config.atRestart().tokenFile();
    List<Path> token = tokenFile == null ? List.of() : List.of(tokenFile);
    List<FileWatch> watches =
        OtherFiles.watches(endpoint, null, token, findings.warnings(), terminal::warn);
    return new EndpointProcess<BrokerConfig>(endpoint, terminal, null)
        .run(config, findings.line(), file, new BrokerStarter(this, watches, terminal));
  }
}
