package org.beaconrelay.endpoint.tls;

import io.netty.handler.ssl.OpenSslCertificateException;
import io.netty.internal.tcnative.CertificateVerifier;
import java.net.Socket;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.time.InstantSource;
import java.util.LinkedHashMap;
import java.util.Map;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedTrustManager;
import org.beaconrelay.protocol.Role;
import org.jspecify.annotations.Nullable;

/// Trusts a counterpart only if the bridge CA has issued its certificate for the expected role. A
/// relay has no such certificate, so it cannot intercept the connection (docs/evidence.md, rule 9).
///
/// **Thread:** any.
public final class CounterpartCheck extends X509ExtendedTrustManager {
  /// More brokers than usually open tunnels at the same time.
  private static final int MAX_REMEMBERED = 64;

  private final X509Certificate bridgeCa;
  private final Role expected;
  private final InstantSource clock;
  private final boolean mayEnrol;

  /// The last accepted certificates, so that the signature of each is checked once.
  private final Map<X509Certificate, X509Certificate> accepted =
      new LinkedHashMap<>() {
        private static final long serialVersionUID = 1L;

        @Override
        protected boolean removeEldestEntry(Map.Entry<X509Certificate, X509Certificate> eldest) {
          return size() > MAX_REMEMBERED;
        }
      };

  /// @param expected the role of the counterpart
  /// @param mayEnrol see [CertificateRule]
  public CounterpartCheck(
      X509Certificate bridgeCa, Role expected, InstantSource clock, boolean mayEnrol) {
    this.mayEnrol = mayEnrol;
    this.bridgeCa = bridgeCa;
    this.expected = expected;
    this.clock = clock;
  }

  private void check(X509Certificate[] chain) throws CertificateException {
    Instant now = clock.instant();
    X509Certificate known = find(chain[0]);
    String fault =
        known == null
            ? CertificateRule.fault(chain[0], bridgeCa, expected, now, mayEnrol)
            : CertificateRule.timeFault(known, bridgeCa, now);
    if (fault != null) {
      throw new OpenSslCertificateException(
          "the peer's certificate " + fault, CertificateVerifier.X509_V_ERR_CERT_REJECTED);
    }
    if (known == null) {
      remember(chain[0]);
    }
  }

  /// @return the same certificate, with its parsed content
  private @Nullable X509Certificate find(X509Certificate shown) {
    synchronized (accepted) {
      return accepted.get(shown);
    }
  }

  private void remember(X509Certificate shown) {
    synchronized (accepted) {
      accepted.put(shown, shown);
    }
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String authType, Socket socket)
      throws CertificateException {
    check(chain);
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String authType, Socket socket)
      throws CertificateException {
    check(chain);
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String authType, SSLEngine engine)
      throws CertificateException {
    check(chain);
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String authType, SSLEngine engine)
      throws CertificateException {
    check(chain);
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String authType)
      throws CertificateException {
    check(chain);
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String authType)
      throws CertificateException {
    check(chain);
  }

  /// Returns none. Otherwise JSSE would not send a certificate of another CA, and the error message
  /// could not name the problem.
  @Override
  public X509Certificate[] getAcceptedIssuers() {
    return new X509Certificate[0];
  }
}
