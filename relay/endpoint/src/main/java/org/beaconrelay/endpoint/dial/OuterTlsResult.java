package org.beaconrelay.endpoint.dial;

import java.security.cert.X509Certificate;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLPeerUnverifiedException;
import org.beaconrelay.client.RelayLink;
import org.beaconrelay.endpoint.tls.RelayKeyManager;

/// The result of the handshake of a link's outer TLS.
///
/// @param certificate the certificate that the server has shown
/// @param endsAtRelay false if it ends in front of the relay, as at a load balancer
/// @param hasProof whether the relay has asked for the endpoint's certificate, and got it
public record OuterTlsResult(X509Certificate certificate, boolean endsAtRelay, boolean hasProof) {
  static OuterTlsResult of(SSLEngine done) throws SSLPeerUnverifiedException {
    return new OuterTlsResult(
        (X509Certificate) done.getSession().getPeerCertificates()[0],
        RelayLink.ALPN.equals(done.getApplicationProtocol()),
        RelayKeyManager.hasShown(done));
  }
}
