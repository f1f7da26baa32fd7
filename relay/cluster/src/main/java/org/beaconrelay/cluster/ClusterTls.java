package org.beaconrelay.cluster;

import java.io.IOException;
import java.net.Socket;
import java.security.GeneralSecurityException;
import java.security.cert.CertificateException;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLHandshakeException;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509TrustManager;
import org.beaconrelay.base.pki.TrustAnchors;

/// Mutual TLS 1.3 between members.
///
/// A certificate authority may issue certificates for other purposes too. So two members accept
/// each other only if their certificates have a DNS name in common.
///
/// Each connection has a context of its own. With a common one, the JDK would resume sessions,
/// which skips the check of the other side's certificate.
///
/// **Thread:** any.
public final class ClusterTls {
  /// The name in ALPN.
  static final String PROTOCOL = "beacon-replicas/3";

  private static final String UNKNOWN_PROTOCOL =
      "speaks an unknown protocol: check that it is a replica, and its version";
  private static final String NO_PROTOCOL_ALERT = "no_application_protocol";

  private final KeyManager[] keys;
  private final X509TrustManager trust;
  private final Set<String> names;
  private final Instant expires;
  private final List<X509Certificate> authorities;

  /// @param key the key of `certificate`
  /// @param authorities issuers of members' certificates
  /// @throws GeneralSecurityException if TLS cannot use them, or the certificate has no DNS name
  public ClusterTls(KeyManager key, X509Certificate certificate, List<X509Certificate> authorities)
      throws GeneralSecurityException {
    this.expires = certificate.getNotAfter().toInstant();
    this.names = TrustAnchors.dnsNames(certificate);
    if (names.isEmpty()) {
      throw new GeneralSecurityException(
          "it has no DNS name (subjectAltName). All replicas need one in common");
    }
    this.authorities = List.copyOf(authorities);
    this.keys = new KeyManager[] {key};
    this.trust = TrustAnchors.managerOf(authorities);
  }

  SSLContext newContext() throws IOException {
    try {
      SSLContext context = SSLContext.getInstance("TLSv1.3");
      context.init(keys, new TrustManager[] {trust}, null);
      return context;
    } catch (GeneralSecurityException e) {
      throw new IOException("TLS cannot use the certificate of this replica: " + e.getMessage(), e);
    }
  }

  /// When this relay's certificate expires.
  public Instant expires() {
    return expires;
  }

  /// The issuers of members' certificates.
  public List<X509Certificate> authorities() {
    return authorities;
  }

  /// Whether a member that has shown these certificates would be accepted now.
  boolean accepts(List<X509Certificate> chain) {
    X509Certificate other = chain.getFirst();
    try {
      trust.checkClientTrusted(
          chain.toArray(X509Certificate[]::new), other.getPublicKey().getAlgorithm());
      return TrustAnchors.dnsNames(other).stream().anyMatch(names::contains);
    } catch (CertificateException _) {
      return false; // its next handshake reports the reason
    }
  }

  /// Secures a connection, and checks the other side's certificate.
  ///
  /// @param socket closing it ends the TLS connection without a wait, unlike [SSLSocket#close]
  /// @param isClient whether this side has opened the connection
  /// @throws IOException if the other side is not a member
  SSLSocket secure(Socket socket, boolean isClient) throws IOException {
    SSLSocket tls =
        (SSLSocket)
            newContext()
                .getSocketFactory()
                .createSocket(
                    socket, socket.getInetAddress().getHostAddress(), socket.getPort(), true);
    tls.setUseClientMode(isClient);
    tls.setEnabledProtocols(new String[] {"TLSv1.3"});
    tls.setNeedClientAuth(true);
    shakeHands(tls);
    X509Certificate other = (X509Certificate) tls.getSession().getPeerCertificates()[0];
    try {
      if (TrustAnchors.dnsNames(other).stream().noneMatch(names::contains)) {
        throw new UnfitMemberException(
            "has a certificate without the DNS name %s, which members of this cluster have"
                .formatted(String.join(" or ", names)));
      }
    } catch (CertificateParsingException e) {
      throw new UnfitMemberException("has a certificate whose names cannot be read");
    }
    if (!PROTOCOL.equals(tls.getApplicationProtocol())) {
      throw new UnfitMemberException(UNKNOWN_PROTOCOL);
    }
    return tls;
  }

  private static void shakeHands(SSLSocket tls) throws IOException {
    SSLParameters parameters = tls.getSSLParameters();
    parameters.setApplicationProtocols(new String[] {PROTOCOL});
    tls.setSSLParameters(parameters);
    // Goes on without a protocol, so that only a member can cause a line in the log.
    tls.setHandshakeApplicationProtocolSelector(
        (_, offered) -> offered.contains(PROTOCOL) ? PROTOCOL : "");
    try {
      tls.startHandshake();
    } catch (SSLHandshakeException e) { // the JDK names the alert only in the message
      if (tls.getUseClientMode() && String.valueOf(e.getMessage()).contains(NO_PROTOCOL_ALERT)) {
        throw new UnfitMemberException(UNKNOWN_PROTOCOL);
      }
      throw e;
    }
  }
}
