package org.beaconrelay.endpoint.check;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.beaconrelay.endpoint.check.CheckReport.Section;
import org.beaconrelay.endpoint.dial.RelayRoute;
import org.beaconrelay.endpoint.dial.Replica;
import org.beaconrelay.endpoint.enrolment.BrokerEnrolment;
import org.beaconrelay.endpoint.net.IoLoops;
import org.beaconrelay.endpoint.net.OpenSockets;
import org.beaconrelay.endpoint.tls.EndToEndTls;
import org.beaconrelay.endpoint.tls.EndpointIdentity;
import org.beaconrelay.machines.tunnel.ServiceOffer;
import org.beaconrelay.protocol.BridgeTag;
import org.jspecify.annotations.Nullable;

/// The check of a broker's path, from its certificate to each service of each bridge.
///
/// **Thread:** confined to one; blocks.
public final class BrokerCheck {
  /// Longer than a bridge tries to connect.
  private static final Duration SERVICE_TIMEOUT = Duration.ofSeconds(10);

  /// @param invited null if the broker has certificate files
  /// @param used the services of its listeners, with the empty name for the default one. Empty if
  ///   it is not known which it uses.
  /// @param pairingTimeout how long to wait for a bridge at each address; at least 1 ms
  public record Settings(
      RelayRoute route,
      EndpointIdentity identity,
      @Nullable Invited invited,
      Set<String> used,
      Duration pairingTimeout,
      boolean requirePostQuantum,
      ServiceNames names)
      implements PathCheck.Subject {}

  private final Settings settings;
  private final TrustRoots roots;
  private final BrokerCredentials credentials;
  private final BridgeHops bridges;
  private final ServiceHops services;
  private final List<Visit> visits = new ArrayList<>();

  BrokerCheck(Settings settings, IoLoops loops, TrustRoots roots) {
    this.settings = settings;
    this.roots = roots;
    this.credentials = new BrokerCredentials(settings.identity(), settings.invited(), roots);
    this.bridges =
        new BridgeHops(
            new RelayHops(loops, settings.route().trust(), roots),
            settings.pairingTimeout(),
            settings.requirePostQuantum());
    this.services = new ServiceHops(settings.names(), roots);
  }

  CheckReport run() {
    Instant now = Instant.now();
    Lines own = new Lines();
    try {
      credentials.check(now, own);
    } catch (BrokenHop e) {
      own.fail(e);
    }
    List<PathHop> hops = new ArrayList<>(List.of(PathHop.OUTER_TLS, PathHop.PROOF));
    hops.addAll(hopsOfBridge());
    EachAddress.Walk walk = credentials.isUsable(now) ? this::walk : this::walkWithoutCertificate;
    List<Section> sections = new ArrayList<>(List.of(new Section("identity", own.toList())));
    sections.addAll(new EachAddress(settings.route(), hops, walk).sections());
    boolean isTimeUp = Thread.currentThread().isInterrupted();
    Verdict verdict = new Verdict(visits, settings.used(), settings.names().services(), isTimeUp);
    return new CheckReport(verdict.applyTo(sections), roots.toList(), verdict.reach());
  }

  private List<PathHop> hopsOfBridge() {
    return Stream.concat(
            Stream.of(PathHop.PAIRING, PathHop.END_TO_END, PathHop.ACCESS),
            hopsWithCertificate().stream())
        .toList();
  }

  private List<PathHop> hopsWithCertificate() {
    return Stream.concat(Stream.of(PathHop.OFFER), services.hops().stream()).toList();
  }

  private void walkWithoutCertificate(Replica replica, Lines lines) throws BrokenHop {
    bridges.relay().open(replica, null, lines).close();
  }

  private void walk(Replica replica, Lines lines) throws BrokenHop {
    for (BridgeTag tag : bridges.list(replica, credentials.identity(), lines)) {
      lines.beginBridge(tag.equals(BridgeTag.NONE) ? "" : BridgeTag.format(tag.value()));
      ServiceOffer offer = null;
      boolean isAccepted = false;
      try {
        offer = visit(replica, tag, lines);
        isAccepted = true;
      } catch (BrokenHop e) {
        lines.fail(e);
        lines.skipRestOfBridge(hopsOfBridge(), "");
      }
      visits.add(new Visit(replica, lines.bridge(), isAccepted, offer, lines.ofBridge()));
    }
  }

  /// @return null if the broker has no certificate with which to get the offer
  private @Nullable ServiceOffer visit(Replica replica, BridgeTag tag, Lines lines)
      throws BrokenHop {
    if (!credentials.isInvitation()) {
      try (TunnelProbe bridge = bridges.open(replica, tag, credentials.identity(), lines)) {
        return checkServices(bridge, lines);
      }
    }
    BrokerEnrolment enrolment = bridges.beginEnrolment(replica, tag, credentials.identity(), lines);
    try (enrolment) {
      if (!credentials.mayEnrol()) {
        if (credentials.isOneTimeInvitation()) {
          lines.doubt(
              PathHop.ACCESS,
              "the bridge knows this invitation, but does not tell whether it was used",
              "If `beacon brokers` says `invited`, start one broker with it. Otherwise check with"
                  + " the --identity of the broker that has used it. Another broker with it, or a"
                  + " restart of one without --identity, locks both out");
        }
        lines.skipRestOfBridge(
            hopsWithCertificate(),
            "That needs the broker's certificate, and asking for one here could lock the broker"
                + " out");
        return null;
      }
      credentials.enrol(enrolment);
    } finally {
      OpenSockets.awaitClosed(List.of(enrolment.socket()));
    }
    lines.ok(PathHop.ENROLMENT, "the reusable invitation got a certificate, only in memory");
    Lines unshown = new Lines();
    unshown.beginBridge(lines.bridge());
    try (TunnelProbe bridge = bridges.open(replica, tag, credentials.identity(), unshown)) {
      return checkServices(bridge, lines);
    }
  }

  /// The [Verdict] decides later whether the offer is enough.
  private ServiceOffer checkServices(TunnelProbe bridge, Lines lines) {
    ServiceOffer offer = bridge.offer();
    lines.ok(PathHop.OFFER, offer.names().isEmpty() ? "no service" : offer.toString());
    String connected = "the bridge has connected, through " + EndToEndTls.SHARED_ALPN;
    for (String service : offer.names()) {
      if (services.check(service, () -> connect(bridge, service), connected, lines)
          && bridge.isUnhealthy(service)) {
        lines.fail(
            service,
            new BrokenHop(
                PathHop.HEALTH,
                "the bridge connects, but its health check of the service fails",
                "Unseal the node, or correct --health-check at the bridge. Run `beacon check`"
                    + " beside the bridge"));
      }
    }
    return offer;
  }

  private static ByteStream connect(TunnelProbe tunnel, String service) throws BrokenHop {
    try {
      return tunnel.connect(service, SERVICE_TIMEOUT);
    } catch (TunnelProbe.RefusedException e) {
      throw new BrokenHop(
          PathHop.SERVICE,
          e,
          switch (e.reason) {
            case SERVICE_UNREACHABLE ->
                "Check that the service runs, and its address in --service at the bridge. Run"
                    + " `beacon check` beside the bridge";
            case TOO_MANY_CONNECTIONS -> "Raise --max-connections at the bridge";
            case UNKNOWN_SERVICE, NOT_ALLOWED ->
                "`beacon brokers` at the bridge lists the services of this broker, and `beacon"
                    + " change` allows others";
          });
    } catch (IOException e) {
      throw new BrokenHop(
          PathHop.SERVICE, e, "See the bridge's log. It may have reached its --max-connections");
    }
  }
}
