package org.beaconrelay.endpoint.check;

import java.io.IOException;
import java.net.SocketTimeoutException;
import javax.security.auth.x500.X500Principal;
import org.beaconrelay.base.pki.Sha256;
import org.beaconrelay.endpoint.check.CheckReport.Kind;
import org.beaconrelay.endpoint.dial.BeyondProxyException;
import org.beaconrelay.endpoint.dial.DialledLink;
import org.beaconrelay.endpoint.dial.LinkDialler;
import org.beaconrelay.endpoint.dial.OuterTlsResult;
import org.beaconrelay.endpoint.dial.Replica;
import org.beaconrelay.endpoint.net.IoLoops;
import org.beaconrelay.endpoint.tls.EndpointIdentity;
import org.beaconrelay.endpoint.tls.RelayTrust;
import org.beaconrelay.endpoint.tls.ServerTrust;
import org.beaconrelay.protocol.Role;
import org.jspecify.annotations.Nullable;

/// The test of the hops to one address of a relay: proxy, TCP and outer TLS.
record RelayHops(IoLoops loops, RelayTrust trust, TrustRoots roots) {
  /// @param identity of a broker; null for a link that shows no certificate, and cannot announce
  /// @return a link that has not announced
  DialledLink open(Replica replica, @Nullable EndpointIdentity identity, Lines lines)
      throws BrokenHop {
    LinkDialler dialler =
        BrokenHop.unless(
            PathHop.OUTER_TLS,
            "Check SSL_CERT_FILE, or use --relay-ca",
            () -> new LinkDialler(loops, trust, Role.BROKER, identity));
    boolean hasProxy = replica.proxy() != null;
    DialledLink link =
        BrokenHop.unless(
            hasProxy ? PathHop.PROXY : PathHop.TCP,
            hasProxy
                ? "Check that the proxy runs, and its port in --proxy or HTTPS_PROXY"
                : "Check that the relay runs, its port in --relay, and the firewalls on the way. If"
                    + " this network needs an HTTP proxy, add --proxy",
            () -> DialledLink.connect(dialler, loops.next(), replica));
    try {
      if (hasProxy) {
        passProxy(link, lines);
      }
      lines.ok(PathHop.TCP, hasProxy ? "connected through the proxy" : "connected");
      secure(link, lines);
      return link;
    } catch (BrokenHop e) {
      link.close();
      throw e;
    }
  }

  private static void passProxy(DialledLink link, Lines lines) throws BrokenHop {
    String accepted = link.replica().proxy() + " accepts CONNECT";
    try {
      link.awaitProxy();
      lines.ok(PathHop.PROXY, accepted);
    } catch (BeyondProxyException e) {
      lines.ok(PathHop.PROXY, accepted);
      throw new BrokenHop(
          PathHop.TCP, e, "Check that the relay runs, and that the proxy can resolve and reach it");
    } catch (SocketTimeoutException e) {
      throw new BrokenHop(PathHop.PROXY, e, "See the proxy's log: it may still wait for the relay");
    } catch (IOException e) {
      throw new BrokenHop(PathHop.PROXY, e, "The proxy is that of --proxy or HTTPS_PROXY");
    }
  }

  private void secure(DialledLink link, Lines lines) throws BrokenHop {
    try {
      link.awaitReady();
    } catch (IOException e) {
      throw new BrokenHop(
          PathHop.OUTER_TLS,
          e,
          e.getCause() instanceof ServerTrust.RefusedException
              ? ""
              : "Compare --relay, --relay-pin, --relay-ca and --relay-tls with the relay's ready"
                  + " line");
    }
    OuterTlsResult tls = link.outerTls();
    if (tls == null) {
      lines.warn(
          PathHop.OUTER_TLS,
          "off",
          "The network sees the info_hash. Nothing shows yet that a relay without TLS answers"
              + " there");
      return;
    }
    roots.add(Kind.RELAY, link.replica().relay().toString(), tls.certificate());
    X500Principal issuer = tls.certificate().getIssuerX500Principal();
    String result =
        "ends %s the relay; trusted by %s; issuer %s; SHA-256 %s"
            .formatted(
                tls.endsAtRelay() ? "at" : "in front of",
                trust.checksHost() ? "its CA" : "its pin",
                issuer,
                Sha256.of(tls.certificate()));
    if (trust.checksHost() || issuer.equals(tls.certificate().getSubjectX500Principal())) {
      lines.ok(PathHop.OUTER_TLS, result);
    } else {
      lines.warn(
          PathHop.OUTER_TLS,
          result,
          "A CA has issued this certificate, so the pin fails at its next renewal. Trust the CA"
              + " instead: see \"Move from a pin to a public CA\" in the manual's procedures");
    }
  }
}
