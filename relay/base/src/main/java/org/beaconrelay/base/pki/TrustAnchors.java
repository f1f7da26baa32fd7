package org.beaconrelay.base.pki;

import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertificateException;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Collectors;
import javax.net.ssl.SNIHostName;
import javax.net.ssl.SNIServerName;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509ExtendedTrustManager;

/// Java's own verification of certificates, with a given list of CAs.
public final class TrustAnchors {
  /// The type of a DNS name in [X509Certificate#getSubjectAlternativeNames].
  private static final int DNS_NAME = 2;

  private TrustAnchors() {}

  /// A trust manager that accepts the chains of these CAs, and no others.
  public static X509ExtendedTrustManager managerOf(List<X509Certificate> authorities)
      throws GeneralSecurityException {
    KeyStore store = KeyStore.getInstance(KeyStore.getDefaultType());
    try {
      store.load(null, null);
    } catch (IOException e) {
      throw new AssertionError("an empty store is not read", e);
    }
    for (int i = 0; i < authorities.size(); i++) {
      store.setCertificateEntry("authority " + i, authorities.get(i));
    }
    TrustManagerFactory factory = TrustManagerFactory.getInstance("PKIX");
    factory.init(store);
    return (X509ExtendedTrustManager) factory.getTrustManagers()[0];
  }

  /// Checks the chain of a server, and that it is for the host of the engine. Java refuses each
  /// name with an underscore, so this compares those itself.
  ///
  /// @param engine with the endpoint identification `HTTPS`
  public static void checkServer(
      X509ExtendedTrustManager manager, X509Certificate[] chain, String authType, SSLEngine engine)
      throws CertificateException {
    String host = engine.getPeerHost();
    if (host == null || !host.contains("_")) {
      manager.checkServerTrusted(chain, authType, engine);
      return;
    }
    manager.checkServerTrusted(chain, authType);
    if (!hasName(chain[0], host) && !hasIndicatedName(chain[0], engine)) {
      throw new CertificateException("the certificate has no subjectAltName for " + host);
    }
  }

  /// Java also accepts the name that the client has sent as SNI.
  private static boolean hasIndicatedName(X509Certificate certificate, SSLEngine engine)
      throws CertificateException {
    List<SNIServerName> sent = engine.getSSLParameters().getServerNames();
    return sent != null
        && !sent.isEmpty()
        && sent.getFirst() instanceof SNIHostName name
        && hasName(certificate, name.getAsciiName());
  }

  /// By RFC 9525, section 6.3. A wildcard needs two labels behind it.
  private static boolean hasName(X509Certificate certificate, String written)
      throws CertificateException {
    String host = written.toLowerCase(Locale.ROOT).replaceFirst("\\.$", "");
    String wildcard = host.replaceFirst("^[^.]+(?=\\.[^.]+\\.)", "*");
    Set<String> names = dnsNames(certificate);
    return names.contains(host) || names.contains(wildcard);
  }

  /// The DNS names in subjectAltName, in lower case.
  public static Set<String> dnsNames(X509Certificate certificate)
      throws CertificateParsingException {
    Collection<List<?>> names = certificate.getSubjectAlternativeNames();
    return names == null
        ? Set.of()
        : names.stream()
            .filter(name -> name.getFirst().equals(DNS_NAME))
            .map(name -> String.valueOf(name.get(1)).toLowerCase(Locale.ROOT))
            .collect(Collectors.toUnmodifiableSet());
  }
}
