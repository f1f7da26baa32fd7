package org.beaconrelay.endpoint.tls;

import java.io.IOException;
import java.net.Socket;
import java.security.GeneralSecurityException;
import java.security.cert.CertPathBuilderException;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.List;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedTrustManager;

/// Trusts relays whose certificate comes from known authorities. For other relays, the error
/// message says what to do.
///
/// **Thread:** any.
final class RelayAuthorities extends X509ExtendedTrustManager {
  private final X509ExtendedTrustManager java;

  RelayAuthorities(List<X509Certificate> authorities) throws GeneralSecurityException, IOException {
    this.java = TrustAnchors.managerOf(authorities);
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String authType, SSLEngine engine)
      throws CertificateException {
    try {
      java.checkServerTrusted(chain, authType, engine);
    } catch (CertificateException e) {
      if (e.getCause() instanceof CertPathBuilderException) {
        throw new CertificateException(
            "no known CA has issued the relay's certificate. If the relay's ready line has the same"
                + " sha256, add --relay-pin "
                + RelayTrust.fingerprint(chain[0]),
            e);
      }
      throw e;
    }
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String authType)
      throws CertificateException {
    throw new CertificateException("the host name is missing");
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String authType, Socket socket)
      throws CertificateException {
    java.checkServerTrusted(chain, authType, socket);
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String authType)
      throws CertificateException {
    throw new CertificateException("a relay cannot be a TLS client");
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String authType, Socket socket)
      throws CertificateException {
    checkClientTrusted(chain, authType);
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String authType, SSLEngine engine)
      throws CertificateException {
    checkClientTrusted(chain, authType);
  }

  @Override
  public X509Certificate[] getAcceptedIssuers() {
    return java.getAcceptedIssuers();
  }
}
