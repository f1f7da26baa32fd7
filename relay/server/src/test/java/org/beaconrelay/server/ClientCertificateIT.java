package org.beaconrelay.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Arrays;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import org.beaconrelay.protocol.Announce;
import org.beaconrelay.protocol.RejectReason;
import org.beaconrelay.protocol.Role;
import org.beaconrelay.server.link.CloseReason;
import org.beaconrelay.testing.TestCertificates;
import org.beaconrelay.testing.TestCertificates.Issued;
import org.beaconrelay.testing.TestCertificates.KeyType;
import org.beaconrelay.testing.TestLink;
import org.beaconrelay.testing.TestProver;
import org.beaconrelay.testing.TrustingAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Links that prove their role by the certificate of their outer TLS (docs/protocol.md, section
/// 7.5). The relay sends them no challenge.
@Tag("slow")
final class ClientCertificateIT {
  private static final char[] PASSWORD = "changeit".toCharArray();

  private TestProver prover;
  private TestRelay relay;

  @BeforeEach
  void start() throws Exception {
    prover = TestProver.create();
    BlockingIdentity identity =
        new BlockingIdentity(TestCertificates.ca(wanted -> wanted.keyUsage = 0));
    relay =
        TestRelay.start(
            settings -> {
              settings.requireProof = true;
              settings.outerTls = identity;
            });
  }

  @AfterEach
  void stop() throws Exception {
    relay.close();
  }

  /// Announces without the flag for a challenge.
  private TestLink announce(Role role, PrivateKey key, X509Certificate... chain) throws Exception {
    return announce(Announce.of(role, prover.infoHash()), key, chain);
  }

  private TestLink announce(Announce announce, PrivateKey key, X509Certificate... chain)
      throws Exception {
    KeyStore store = KeyStore.getInstance("JKS");
    store.load(null, null);
    store.setKeyEntry("own", key, PASSWORD, chain);
    KeyManagerFactory keys = KeyManagerFactory.getInstance("SunX509");
    keys.init(store, PASSWORD);
    SSLContext context = SSLContext.getInstance("TLSv1.3");
    context.init(keys.getKeyManagers(), new TrustManager[] {new TrustingAll()}, null);
    TestLink link = TestLink.connect(relay.address());
    link.secure(context, "localhost", false);
    link.send(announce.toBytes());
    return link;
  }

  private TestLink announce(Role role, Issued leaf) throws Exception {
    return announce(role, leaf.key(), leaf.certificate(), prover.ca().certificate());
  }

  @ParameterizedTest
  @EnumSource(
      value = KeyType.class,
      names = {"P256", "P384", "RSA_2048"})
  void pairsWithoutAChallenge(KeyType type) throws Exception {
    Issued key = TestCertificates.leaf(prover.ca(), Role.BROKER, wanted -> wanted.keyType = type);
    try (TestLink bridge = announce(Role.BRIDGE, prover.bridge()).accepted();
        TestLink broker = announce(Role.BROKER, key).accepted()) {
      assertThat(broker.awaitPaired()).isEqualTo(bridge.awaitPaired());
    }
  }

  @Test
  void refusesCertificatesThatProveNothing() throws Exception {
    Issued expired =
        TestCertificates.leaf(
            prover.ca(), Role.BRIDGE, wanted -> wanted.notAfter = Instant.now().minusSeconds(9));
    Issued stranger = TestProver.create().bridge();
    for (Issued leaf : new Issued[] {prover.broker(), expired, stranger}) {
      try (TestLink link = announce(Role.BRIDGE, leaf)) {
        assertThat(link.awaitRejected()).isEqualTo(RejectReason.PROOF_INVALID);
      }
    }
  }

  /// Some TLS libraries show any certificate that they have.
  @Test
  void sendsAChallengeIfTheCertificateIsForSomethingElse() throws Exception {
    TestProver other = TestProver.create();
    Issued leaf = other.bridge();
    X509Certificate[][] chains = {
      {leaf.certificate()},
      {leaf.certificate(), other.ca().certificate()},
      {leaf.certificate(), other.ca().certificate(), prover.ca().certificate()}
    };
    for (X509Certificate[] chain : chains) {
      try (TestLink able = announce(prover.announce(Role.BRIDGE), leaf.key(), chain);
          TestLink unable = announce(Role.BRIDGE, leaf.key(), chain)) {
        able.send(prover.prove(Role.BRIDGE, able.awaitChallenge(), able.binding()).toBytes());
        able.accepted().awaitWaiting();
        assertThat(unable.awaitRejected()).isEqualTo(RejectReason.PROOF_REQUIRED);
      }
    }
  }

  /// Certificates that nobody has verified yet take little memory.
  @Test
  void refusesManyCertificates() throws Exception {
    X509Certificate[] chain = new X509Certificate[100]; // 40 KiB
    Arrays.fill(chain, prover.ca().certificate());
    chain[0] = prover.bridge().certificate();
    assertTlsFails(prover.bridge().key(), chain);
  }

  @Test
  void refusesAnEndpointWithoutTheKey() throws Exception {
    PrivateKey other = TestProver.create().bridge().key();
    assertTlsFails(other, prover.bridge().certificate(), prover.ca().certificate());
  }

  private void assertTlsFails(PrivateKey key, X509Certificate... chain) throws Exception {
    try (TestLink link = announce(Role.BRIDGE, key, chain)) {
      boolean _ = link.isAtEnd();
    } catch (IOException e) {
      // The alert, or the reset behind it.
    }
    assertThat(relay.awaitCloseReasons(1)).containsExactly(CloseReason.TLS_FAILED);
  }
}
