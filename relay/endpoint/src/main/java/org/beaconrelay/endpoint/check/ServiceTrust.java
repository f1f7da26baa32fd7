package org.beaconrelay.endpoint.check;

import java.security.GeneralSecurityException;
import java.security.cert.CertPathBuilderException;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedTrustManager;
import org.beaconrelay.base.pki.ChainCheck;
import org.beaconrelay.base.pki.TrustAnchors;
import org.beaconrelay.base.pki.Validity;
import org.jspecify.annotations.Nullable;

/// The trust manager for one handshake with a service. It rejects a certificate that is expired or
/// for another name. An unknown issuer is only recorded, because clients often have a CA that this
/// host does not know. So nothing may be sent over the connection.
///
/// **Thread:** confined to one.
final class ServiceTrust extends ChainCheck {
  private final List<X509Certificate> anchors;

  private @Nullable X509Certificate shown;
  private @Nullable String issuerFault;

  ServiceTrust(List<X509Certificate> anchors) {
    this.anchors = anchors;
  }

  private static X509ExtendedTrustManager trusting(List<X509Certificate> anchors)
      throws CertificateException {
    try {
      return TrustAnchors.managerOf(anchors);
    } catch (GeneralSecurityException e) {
      throw new CertificateException("cannot use the CA certificates: " + e.getMessage(), e);
    }
  }

  /// Null until the service has shown one.
  @Nullable X509Certificate shown() {
    return shown;
  }

  /// Why the authorities do not vouch for the certificate; null if they do.
  @Nullable String issuerFault() {
    return issuerFault;
  }

  @Override
  protected void checkServer(X509Certificate[] chain, String authType, @Nullable SSLEngine engine)
      throws CertificateException {
    Objects.requireNonNull(engine, "the host name is missing");
    X509Certificate own = chain[0];
    shown = own;
    String fault = Validity.fault(own, Instant.now());
    if (fault != null) {
      throw new CertificateException("the certificate " + fault);
    }
    if (own.getSubjectAlternativeNames() == null) { // Java would take the common name
      throw new CertificateException(
          "the certificate has no subjectAltName, which most clients need");
    }
    // With the certificate as its own anchor, only the name is left to check.
    TrustAnchors.checkServer(trusting(List.of(own)), new X509Certificate[] {own}, authType, engine);
    if (!vouch(trusting(anchors), chain, authType, engine)) {
      issuerFault = "no known CA has issued it";
      return;
    }
    // Java ignores the validity of an anchor, but other clients do not.
    List<X509Certificate> valid =
        anchors.stream().filter(anchor -> Validity.fault(anchor, Instant.now()) == null).toList();
    if (valid.isEmpty() || !vouch(trusting(valid), chain, authType, engine)) {
      throw new CertificateException("the certificate's CA is not valid now");
    }
  }

  /// @return false if no anchor has issued the chain
  /// @throws CertificateException if the chain is not valid
  private static boolean vouch(
      X509ExtendedTrustManager trust, X509Certificate[] chain, String authType, SSLEngine engine)
      throws CertificateException {
    try {
      TrustAnchors.checkServer(trust, chain, authType, engine);
      return true;
    } catch (CertificateException e) {
      if (e.getCause() instanceof CertPathBuilderException) {
        return false;
      }
      throw new CertificateException("the certificate's chain is not valid: " + e.getMessage(), e);
    }
  }
}
