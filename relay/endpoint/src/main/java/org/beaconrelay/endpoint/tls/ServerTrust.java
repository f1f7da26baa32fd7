package org.beaconrelay.endpoint.tls;

import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.cert.CertPathBuilderException;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.List;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedTrustManager;
import org.beaconrelay.base.pki.ChainCheck;
import org.beaconrelay.base.pki.Sha256;
import org.beaconrelay.base.pki.TrustAnchors;
import org.beaconrelay.base.pki.Validity;
import org.beaconrelay.base.text.Quoted;
import org.jspecify.annotations.Nullable;

/// Trusts a server whose certificate comes from known authorities, and is for the dialled host.
/// Each cause of a refusal has its own message and remedy.
///
/// **Thread:** any.
public final class ServerTrust extends ChainCheck {
  /// The kind of server that is dialled, with the words for its messages.
  public enum Server {
    RELAY("relay", "--relay-ca", "its --tls-cert", "Write a name of the certificate in --relay"),
    STORE(
        "store",
        "--store-ca",
        "its tls_cert_file",
        "Write a name of the certificate in --store-server-name");

    private final String noun;
    private final String caOption;
    private final String chainSetting;
    private final String nameAdvice;

    Server(String noun, String caOption, String chainSetting, String nameAdvice) {
      this.noun = noun;
      this.caOption = caOption;
      this.chainSetting = chainSetting;
      this.nameAdvice = nameAdvice;
    }
  }

  /// Its message is for the operator.
  public static final class RefusedException extends CertificateException {
    private static final long serialVersionUID = 1L;

    private RefusedException(String message, CertificateException cause) {
      super(message, cause);
    }
  }

  private final Server server;
  private final X509ExtendedTrustManager java;

  public ServerTrust(Server server, List<X509Certificate> authorities)
      throws GeneralSecurityException, IOException {
    this.server = server;
    this.java = TrustAnchors.managerOf(authorities);
  }

  @Override
  protected void checkServer(X509Certificate[] chain, String authType, @Nullable SSLEngine engine)
      throws CertificateException {
    if (engine == null) {
      throw new CertificateException("the host name is missing");
    }
    try {
      TrustAnchors.checkServer(java, chain, authType, engine);
    } catch (CertificateException e) {
      throw new RefusedException(explain(e, chain, engine.getPeerHost()), e);
    }
  }

  private String explain(CertificateException refusal, X509Certificate[] chain, String host) {
    String certificate = "the %s's certificate".formatted(server.noun);
    String fault = Validity.fault(chain[0], Instant.now());
    if (fault != null) {
      return certificate + " " + fault;
    }
    if (refusal.getCause() instanceof CertPathBuilderException) {
      return "no known CA has issued %s. Its issuer is %s. If that is a firewall or a proxy, exempt the %s from its TLS inspection. %s"
          .formatted(certificate, issuerOf(chain[0]), server.noun, adviceOnIssuer(chain));
    }
    // Java reports a wrong chain with a subclass.
    return refusal.getClass() == CertificateException.class
        ? "%s is not for %s. %s, unless another server has answered. It shows %s from the issuer %s"
            .formatted(
                certificate,
                host,
                server.nameAdvice,
                Quoted.of(chain[0].getSubjectX500Principal().toString()),
                issuerOf(chain[0]))
        : "the chain of %s is not valid: %s. Check %s"
            .formatted(certificate, refusal.getMessage(), server.caOption);
  }

  /// In quotation marks, and safe for a log.
  public static String issuerOf(X509Certificate certificate) {
    return Quoted.of(certificate.getIssuerX500Principal().toString());
  }

  /// Only a self-signed certificate gets a pin. One from a CA is renewed, which breaks the pin.
  private String adviceOnIssuer(X509Certificate[] chain) {
    X509Certificate last = chain[chain.length - 1];
    if (!last.getIssuerX500Principal().equals(last.getSubjectX500Principal())) {
      return "If it is a public CA, the %s does not send all intermediate certificates: %s needs the whole chain, such as fullchain.pem. For a private CA, give its certificate in %s"
          .formatted(server.noun, server.chainSetting, server.caOption);
    }
    return server == Server.RELAY && chain.length == 1
        ? "If the relay's ready line has the same sha256, add --relay-pin " + Sha256.of(last)
        : "Give the certificate of its CA in " + server.caOption;
  }
}
