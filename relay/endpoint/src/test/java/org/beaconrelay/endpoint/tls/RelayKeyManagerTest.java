package org.beaconrelay.endpoint.tls;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.FutureTask;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLServerSocket;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManager;
import org.beaconrelay.base.pki.KeyedCertificate;
import org.beaconrelay.client.RelayLink;
import org.beaconrelay.endpoint.RelayFixture;
import org.beaconrelay.endpoint.TestDialler;
import org.beaconrelay.endpoint.dial.DialledLink;
import org.beaconrelay.protocol.Role;
import org.beaconrelay.testing.TestCertificates;
import org.beaconrelay.testing.TestCertificates.Issued;
import org.beaconrelay.testing.TestCertificates.KeyType;
import org.beaconrelay.testing.TrustingAll;
import org.junit.jupiter.api.Test;

/// Which servers get to see an endpoint's certificate in the outer TLS.
final class RelayKeyManagerTest {
  private static final Issued CA = makeCa();

  private static Issued makeCa() {
    try {
      return TestCertificates.ca(_ -> {});
    } catch (Exception e) {
      throw new AssertionError(e);
    }
  }

  private static EndpointIdentity identity(KeyType type, String... dnsNames) throws Exception {
    Issued leaf =
        TestCertificates.leaf(
            CA,
            Role.BRIDGE,
            wanted -> {
              wanted.keyType = type;
              wanted.dnsNames.addAll(List.of(dnsNames));
            });
    return new EndpointIdentity(CA.certificate(), List.of(leaf.certificate()), leaf.key());
  }

  /// Connects to a server that asks for a certificate.
  ///
  /// @param alpn the protocols of the server; without any, TLS ends in front of the relay
  /// @return the certificates that the endpoint has shown
  private static List<?> shown(EndpointIdentity identity, String... alpn) throws Exception {
    KeyedCertificate own = RelayFixture.certificate();
    SSLContext context = SSLContext.getInstance("TLSv1.3");
    context.init(new KeyManager[] {own.keyManager()}, new TrustManager[] {new TrustingAll()}, null);
    try (SSLServerSocket server =
        (SSLServerSocket)
            context
                .getServerSocketFactory()
                .createServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      SSLParameters parameters = server.getSSLParameters();
      parameters.setWantClientAuth(true);
      parameters.setApplicationProtocols(alpn);
      server.setSSLParameters(parameters);
      FutureTask<List<?>> seen =
          new FutureTask<>(
              () -> {
                try (SSLSocket accepted = (SSLSocket) server.accept()) {
                  accepted.startHandshake();
                  return List.of(accepted.getSession().getPeerCertificates());
                } catch (SSLPeerUnverifiedException e) {
                  return List.of();
                }
              });
      Thread.ofVirtual().start(seen);
      try (DialledLink _ =
          TestDialler.dial(
              "relay",
              new InetSocketAddress(server.getInetAddress(), server.getLocalPort()),
              RelayFixture.pinned(),
              Role.BRIDGE,
              identity)) {
        return seen.get();
      }
    }
  }

  @Test
  void showsARelayItsCertificateAndTheCa() throws Exception {
    EndpointIdentity identity = identity(KeyType.P256);
    assertThat(shown(identity, RelayLink.ALPN))
        .isEqualTo(List.of(identity.certificate(), CA.certificate()));
  }

  @Test
  void showsNothingToALoadBalancer() throws Exception {
    assertThat(shown(identity(KeyType.P256))).isEmpty();
  }

  @Test
  void showsNoNamesAndNoKeyThatBoringSslCannotUse() throws Exception {
    assertThat(shown(identity(KeyType.P256, "store.example"), RelayLink.ALPN)).isEmpty();
    assertThat(shown(identity(KeyType.P521), RelayLink.ALPN)).isEmpty();
    assertThat(shown(identity(KeyType.ED25519), RelayLink.ALPN)).isEmpty();
  }
}
