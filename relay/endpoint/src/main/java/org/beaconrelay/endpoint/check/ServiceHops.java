package org.beaconrelay.endpoint.check;

import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Objects;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.TrustManager;
import org.beaconrelay.client.RelayLink;
import org.beaconrelay.endpoint.check.CheckReport.Kind;
import org.beaconrelay.endpoint.check.Line.Status;
import org.beaconrelay.endpoint.tls.HostAuthorities;

/// The test of the last hops: a connection to a service, and its TLS certificate. A failure has no
/// effect on other services.
record ServiceHops(ServiceNames names, TrustRoots roots) {
  /// Connects to a service.
  interface Dial {
    ByteStream connect() throws BrokenHop;
  }

  /// The hops that [#check] can test.
  List<PathHop> hops() {
    return names.hosts().isEmpty()
        ? List.of(PathHop.SERVICE)
        : List.of(PathHop.SERVICE, PathHop.SERVICE_TLS);
  }

  /// @param connected the result if `dial` succeeds
  /// @return whether it has connected
  boolean check(String service, Dial dial, String connected, Lines lines) {
    String host = names.hostOf(service);
    try (ByteStream stream = dial.connect()) {
      lines.add(PathHop.SERVICE, service, Status.OK, connected, "");
      if (host != null) {
        checkTls(service, host, stream, lines);
      }
      return true;
    } catch (BrokenHop e) {
      lines.fail(service, e);
      if (host != null && e.hop == PathHop.SERVICE) {
        lines.add(PathHop.SERVICE_TLS, service, Status.SKIP, "not tested", "");
      }
      return e.hop != PathHop.SERVICE;
    } catch (IOException e) {
      lines.fail(
          service, new BrokenHop(PathHop.SERVICE, e, "The connection did not end. Try again"));
      return false;
    }
  }

  private void checkTls(String service, String host, ByteStream stream, Lines lines)
      throws BrokenHop {
    ServiceTrust trust = BrokenHop.unless(PathHop.SERVICE_TLS, "Use --tls-ca", this::newTrust);
    try {
      new ClientHandshake(newEngine(host, trust), stream).run();
    } catch (IOException e) {
      throw new BrokenHop(
          PathHop.SERVICE_TLS,
          e,
          e.getCause() instanceof CertificateException
              ? "Give the service a valid certificate for %s, or correct --tls-name".formatted(host)
              : "Check that the service begins with TLS, and needs no client certificate for the"
                  + " handshake. If it does not use TLS, leave it out of --tls-name");
    } finally {
      X509Certificate shown = trust.shown();
      if (shown != null) {
        roots.add(Kind.SERVICE, service, shown);
      }
    }
    String found =
        "the certificate is for %s; issuer %s"
            .formatted(host, Objects.requireNonNull(trust.shown()).getIssuerX500Principal());
    String fault = trust.issuerFault();
    if (fault == null) {
      lines.add(PathHop.SERVICE_TLS, service, Status.OK, found, "");
    } else {
      lines.add(
          PathHop.SERVICE_TLS,
          service,
          names.authorities() == null ? Status.WARN : Status.FAIL,
          found + "; " + fault,
          "Name the CA that the clients trust in --tls-ca. The service must send the intermediate"
              + " CAs");
    }
  }

  private ServiceTrust newTrust() throws IOException {
    List<X509Certificate> given = names.authorities();
    try {
      return new ServiceTrust(given == null ? HostAuthorities.load() : given);
    } catch (GeneralSecurityException e) {
      throw new IOException("cannot load the CA certificates: " + e.getMessage(), e);
    }
  }

  private static SSLEngine newEngine(String host, ServiceTrust trust) {
    SSLContext context;
    try {
      context = SSLContext.getInstance("TLS");
      context.init(new KeyManager[0], new TrustManager[] {trust}, null);
    } catch (GeneralSecurityException e) {
      throw new AssertionError("every Java platform has TLS", e);
    }
    SSLEngine engine = context.createSSLEngine(host, -1);
    engine.setUseClientMode(true);
    SSLParameters parameters = engine.getSSLParameters();
    parameters.setEndpointIdentificationAlgorithm("HTTPS");
    parameters.setServerNames(RelayLink.serverNames(host));
    engine.setSSLParameters(parameters);
    return engine;
  }
}
