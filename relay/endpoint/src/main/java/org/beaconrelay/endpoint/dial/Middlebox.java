package org.beaconrelay.endpoint.dial;

import io.netty.handler.ssl.NotSslRecordException;
import java.io.EOFException;
import java.io.IOException;
import javax.net.ssl.SSLException;
import org.beaconrelay.client.RejectedException;
import org.beaconrelay.endpoint.net.ErrorText;
import org.beaconrelay.endpoint.tls.ServerTrust;
import org.jspecify.annotations.Nullable;

/// Error messages for failures that a firewall, proxy or load balancer can cause.
final class Middlebox {
  private Middlebox() {}

  /// @return `problem` with advice if a relay cannot have caused it; otherwise `problem` itself
  static IOException explainHandshake(SSLException problem) {
    if (problem instanceof NotSslRecordException) {
      return new IOException(
          "the relay does not speak TLS. Check its port, or use --relay-tls off if it runs with"
              + " --tls off. Otherwise, something else answers there, such as a firewall with a web"
              + " page",
          problem);
    }
    String text = ErrorText.of(problem);
    if (text.endsWith("no_application_protocol")) {
      return new IOException(
          text
              + ". That is no relay, but probably a web server. Check the relay's port. A load"
              + " balancer has to forward TCP, not HTTP",
          problem);
    }
    if (text.endsWith("protocol_version") || text.endsWith("unsupported protocol")) {
      return new IOException(
          text
              + ". A relay has TLS 1.3, so something else has answered. If that is a firewall or a"
              + " proxy, exempt the relay from its TLS inspection",
          problem);
    }
    return problem;
  }

  /// A proof by challenge names the certificate that the endpoint has seen, so it fails if a
  /// firewall shows another one.
  static RejectedException explainInvalidProof(RejectedException problem, OuterTlsResult tls) {
    return problem.withAdvice(
        "TLS %s in front of the relay, with a certificate from the issuer %s. If that is a firewall or a proxy, exempt the relay from its TLS inspection. If it is your load balancer, the relay needs --tls off. Otherwise, check the certificate, and the clocks of this host and of the relay"
            .formatted(
                tls.endsAtRelay() ? "may end" : "ends", ServerTrust.issuerOf(tls.certificate())));
  }

  /// @param problem why an announce has got no answer of a relay
  /// @param tls null if the link has none
  static IOException explainAnnounce(IOException problem, @Nullable OuterTlsResult tls) {
    if (tls == null && problem instanceof EOFException) {
      return new IOException(
          problem.getMessage() + ". If it expects TLS, remove --relay-tls off", problem);
    }
    if (tls == null || tls.endsAtRelay() || Thread.currentThread().isInterrupted()) {
      return problem;
    }
    return new IOException(
        "%s. TLS ends in front of the relay, with a certificate from the issuer %s. If that is your load balancer, check that the relay runs, and has --tls off. If it is a firewall, exempt the relay from its TLS inspection"
            .formatted(ErrorText.of(problem), ServerTrust.issuerOf(tls.certificate())),
        problem);
  }
}
