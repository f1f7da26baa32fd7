package org.beaconrelay.endpoint.check;

import io.netty.channel.EventLoopGroup;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.beaconrelay.endpoint.check.BridgeHops.Accepted;
import org.beaconrelay.endpoint.check.Report.Section;
import org.beaconrelay.endpoint.dial.Replica;
import org.beaconrelay.endpoint.enrol.BrokerMembership;
import org.beaconrelay.endpoint.net.ByteStream;
import org.beaconrelay.endpoint.tls.EndpointIdentity;
import org.beaconrelay.endpoint.tunnel.ServiceOffer;
import org.beaconrelay.endpoint.tunnel.v1.ProbeTunnel;
import org.jspecify.annotations.Nullable;

/// Walks the path of a broker, from its certificate to each service.
///
/// **Thread:** confined to one; blocks.
public final class BrokerCheck {
  /// Longer than a bridge tries to connect.
  private static final Duration SERVICE_TIMEOUT = Duration.ofSeconds(10);

  /// @param invited null if the broker has certificate files; the check does not change it
  /// @param used the services of its listeners, with the empty name for the only one. Empty if it
  ///   is not known which it uses.
  /// @param pairingTimeout how long to wait for a bridge at each address; at least 1 ms
  public record Settings(
      RelayRoute route,
      EndpointIdentity identity,
      @Nullable BrokerMembership invited,
      Set<String> used,
      Duration pairingTimeout,
      boolean requirePostQuantum,
      ServiceNames names)
      implements PathCheck.Subject {}

  private final Settings settings;
  private final BrokerCredentials credentials;
  private final BridgeHops bridges;
  private final ServiceHops services;

  BrokerCheck(Settings settings, EventLoopGroup loops, TrustRoots roots) {
    this.settings = settings;
    this.credentials = new BrokerCredentials(settings.identity(), settings.invited(), roots);
    this.bridges =
        new BridgeHops(
            new RelayHops(loops, settings.route().trust(), roots),
            settings.pairingTimeout(),
            settings.requirePostQuantum());
    this.services = new ServiceHops(settings.names(), roots);
  }

  List<Section> run() {
    Instant now = Instant.now();
    Lines own = new Lines();
    try {
      credentials.check(now, own);
    } catch (BrokenHop e) {
      own.fail(e);
    }
    List<Hop> hops =
        new ArrayList<>(List.of(Hop.OUTER_TLS, Hop.PROOF, Hop.PAIRING, Hop.END_TO_END, Hop.ACCESS));
    hops.addAll(hopsWithCertificate());
    EachAddress.Walk walk = credentials.isUsable(now) ? this::walk : this::walkWithoutCertificate;
    List<Section> sections = new ArrayList<>(List.of(new Section("identity", own.toList())));
    sections.addAll(new EachAddress(settings.route(), hops, walk).sections());
    return sections;
  }

  private List<Hop> hopsWithCertificate() {
    return Stream.concat(Stream.of(Hop.OFFER), services.hops().stream()).toList();
  }

  private void walkWithoutCertificate(Replica replica, Lines lines) throws BrokenHop {
    bridges.relay().open(replica, null, lines).close();
  }

  private void walk(Replica replica, Lines lines) throws BrokenHop {
    try (Accepted bridge = bridges.open(replica, credentials.identity(), lines)) {
      if (!credentials.isInvitation()) {
        checkServices(bridge, lines);
        return;
      }
      if (!credentials.mayEnrol()) {
        if (credentials.isOneTimeInvitation()) {
          lines.doubt(
              Hop.ACCESS,
              "the bridge knows this invitation, but does not tell whether it was used",
              "If `beacon brokers` says `invited`, start one broker with it. Otherwise check with"
                  + " the --identity of the broker that has used it. Another broker with it, or a"
                  + " restart of one without --identity, locks both out");
        }
        lines.skipRest(
            hopsWithCertificate(),
            "That needs the broker's certificate, and asking for one here could lock the broker"
                + " out");
        return;
      }
      credentials.enrol(bridge);
    }
    lines.ok(Hop.ENROLMENT, "the reusable invitation got a certificate, only in memory");
    try (Accepted bridge = bridges.open(replica, credentials.identity(), new Lines())) {
      checkServices(bridge, lines);
    }
  }

  private void checkServices(Accepted bridge, Lines lines) {
    ServiceOffer offer = bridge.offer();
    try {
      requireOffered(offer);
      lines.ok(Hop.OFFER, offer.toString());
    } catch (BrokenHop e) {
      lines.fail(e);
    }
    for (String service : offer.names()) {
      services.check(
          service, () -> connect(bridge.tunnel(), service), "the bridge has connected", lines);
      if (!service.isEmpty() && !isUsed(service, offer)) {
        lines.excuse(service, "No --listen of this broker leads to this service");
      }
    }
  }

  private boolean isUsed(String service, ServiceOffer offer) {
    return settings.used().isEmpty()
        || settings.names().hosts().containsKey(service)
        || settings.used().stream()
            .anyMatch(name -> offer.has(name) && offer.resolve(name).equals(service));
  }

  private void requireOffered(ServiceOffer offer) throws BrokenHop {
    String advice =
        "Compare it with --service at the bridge, and with the services that `beacon brokers` lists"
            + " for this broker";
    if (offer.names().isEmpty()) {
      throw new BrokenHop(Hop.OFFER, "the bridge offers this broker no service", advice);
    }
    if (settings.used().contains("") && !offer.has("")) {
      throw new BrokenHop(
          Hop.OFFER,
          "--listen names no service, but the bridge offers several: " + offer,
          "Write --listen ADDRESS=NAME");
    }
    List<String> missing =
        Stream.concat(settings.used().stream(), settings.names().services().stream())
            .filter(name -> !offer.has(name))
            .distinct()
            .sorted()
            .toList();
    if (!missing.isEmpty()) {
      throw new BrokenHop(
          Hop.OFFER,
          "--listen or --tls-name wants %s, but the bridge offers %s"
              .formatted(String.join(", ", missing), offer),
          advice);
    }
  }

  private static ByteStream connect(ProbeTunnel tunnel, String service) throws BrokenHop {
    try {
      return tunnel.connect(service, SERVICE_TIMEOUT);
    } catch (ProbeTunnel.RefusedException e) {
      throw new BrokenHop(
          Hop.SERVICE,
          e,
          switch (e.reason()) {
            case SERVICE_UNREACHABLE ->
                "Check that the service runs, and its address in --service at the bridge. Run"
                    + " `beacon check` beside the bridge";
            case TOO_MANY_CONNECTIONS -> "Raise --max-connections at the bridge";
            case UNKNOWN_SERVICE, NOT_ALLOWED ->
                "`beacon brokers` at the bridge lists the services of this broker";
          });
    } catch (IOException e) {
      throw new BrokenHop(
          Hop.SERVICE, e, "See the bridge's log. It may have reached its --max-connections");
    }
  }
}
