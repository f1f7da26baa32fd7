package org.beaconrelay.endpoint;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.netty.handler.ssl.ReferenceCountedOpenSslEngine;
import io.netty.internal.tcnative.SSL;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.time.InstantSource;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import javax.net.ssl.SSLEngine;
import org.beaconrelay.base.net.HostPort;
import org.beaconrelay.base.pki.KeyedCertificate;
import org.beaconrelay.base.pki.SelfSigned;
import org.beaconrelay.base.pki.Sha256;
import org.beaconrelay.endpoint.bridge.Bridge;
import org.beaconrelay.endpoint.broker.Broker;
import org.beaconrelay.endpoint.dial.LinkDialler;
import org.beaconrelay.endpoint.net.IoLoops;
import org.beaconrelay.endpoint.net.LinkHandler;
import org.beaconrelay.endpoint.net.LinkSocket;
import org.beaconrelay.endpoint.net.RealSockets;
import org.beaconrelay.endpoint.tls.EndToEndTls;
import org.beaconrelay.endpoint.tls.EndpointIdentity;
import org.beaconrelay.endpoint.tls.RelayTrust;
import org.beaconrelay.protocol.Role;
import org.beaconrelay.testing.TestCertificates;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Peers that are not trusted, and the reported reasons. Trust between bridge and broker does not
/// depend on the relay, so the relay demands no proof there: it would reject most of these
/// certificates.
@ExtendWith(LeakCheck.class)
@Tag("slow")
final class TrustIT {
  private static Bridge.Settings withIdentity(Bridge.Settings settings, EndpointIdentity identity) {
    return EndpointFixture.bridgeSettings(
        settings.route().relays(),
        settings.route().trust(),
        identity,
        settings.services(),
        null,
        settings.pool(),
        settings.limits().common());
  }

  private static Broker.Settings withIdentity(Broker.Settings settings, EndpointIdentity identity) {
    return EndpointFixture.brokerSettings(
        settings.route().relays(),
        settings.route().trust(),
        identity,
        settings.listen(),
        settings.waitTimeout(),
        settings.dialsAhead(),
        settings.maxConnections());
  }

  private static String refusal(EndpointFixture rig) {
    return rig.refusalAfterADial("the caller's secret".getBytes(US_ASCII));
  }

  /// BoringSSL does not use certificates without digitalSignature. `beacon broker` refuses them.
  @ParameterizedTest
  @EnumSource(
      mode = EnumSource.Mode.EXCLUDE,
      names = {"NO_SIGNATURES", "THE_CA_ITSELF"})
  void bothEndsReportWhyABrokerIsNotTrusted(OddCertificates odd) throws Exception {
    KeyedCertificate certificate = odd.make(EndpointFixture.IDENTITIES.ca(), Role.BROKER);
    try (RelayFixture relay = RelayFixture.withoutProof();
        TestServer service = TestServer.start(TestServer::echo);
        EndpointFixture rig =
            EndpointFixture.of(
                EndpointFixture.bridge(
                    List.of(relay.address()), relay.trust(), service.address(), 1),
                withIdentity(
                    WrongRelayIT.impatient(
                        EndpointFixture.broker(List.of(relay.address()), relay.trust())),
                    EndpointFixture.IDENTITIES.identity(certificate)))) {
      rig.bridgeSaid.awaitReady();
      assertThat(refusal(rig)).contains("the peer rejected the TLS handshake with the alert ");
      rig.bridgeSaid.awaitProblem(
          "rejected a broker: the peer's certificate " + odd.fault(Role.BROKER));

      assertThat(service.accepted()).isZero();
    }
  }

  /// Excludes the same two certificates as above.
  @ParameterizedTest
  @EnumSource(
      mode = EnumSource.Mode.EXCLUDE,
      names = {"NO_SIGNATURES", "THE_CA_ITSELF"})
  void bothEndsReportWhyABridgeIsNotTrusted(OddCertificates odd) throws Exception {
    KeyedCertificate certificate = odd.make(EndpointFixture.IDENTITIES.ca(), Role.BRIDGE);
    try (RelayFixture relay = RelayFixture.withoutProof();
        TestServer service = TestServer.start(TestServer::echo);
        EndpointFixture rig =
            EndpointFixture.of(
                withIdentity(
                    EndpointFixture.bridge(
                        List.of(relay.address()), relay.trust(), service.address(), 1),
                    EndpointFixture.IDENTITIES.identity(certificate)),
                WrongRelayIT.impatient(
                    EndpointFixture.broker(List.of(relay.address()), relay.trust())))) {
      rig.bridgeSaid.awaitReady();
      assertThat(refusal(rig))
          .contains(
              "did not prove that it is the bridge: the peer's certificate "
                  + odd.fault(Role.BRIDGE));
      rig.bridgeSaid.awaitProblem(
          "rejected a broker: the peer rejected the TLS handshake with the alert ");
      assertThat(service.accepted()).isZero();
    }
  }

  @Test
  void trustsNoCertificateOfAnExpiredBridgeCa() throws Exception {
    Identities expired = Identities.ofExpiredCa();
    try (RelayFixture relay = RelayFixture.withoutProof();
        TestServer service = TestServer.start(TestServer::echo);
        EndpointFixture rig =
            EndpointFixture.of(
                withIdentity(
                    EndpointFixture.bridge(
                        List.of(relay.address()), relay.trust(), service.address(), 1),
                    expired.bridgeIdentity()),
                withIdentity(
                    WrongRelayIT.impatient(
                        EndpointFixture.broker(List.of(relay.address()), relay.trust())),
                    expired.brokerIdentity()))) {
      rig.bridgeSaid.awaitReady();
      assertThat(refusal(rig))
          .contains("the peer's certificate is issued by a bridge CA that expired at 20");
      assertThat(service.accepted()).isZero();
    }
  }

  // ---- the relay

  @Test
  void agreesWithTheRelayOnPostQuantumKeys() throws Exception {
    IoLoops loops = IoLoops.start("test", 1);
    try (RelayFixture relay = RelayFixture.start(true)) {
      LinkDialler dialler =
          new LinkDialler(
              loops, relay.trust(), Role.BRIDGE, EndpointFixture.IDENTITIES.bridgeIdentity());
      SSLEngine tls = requireNonNull(dialler.newEngine(relay.address()));
      CountDownLatch secured = new CountDownLatch(1);
      LinkHandler handler =
          new RealSockets.Discarding() {
            @Override
            public void onHandshake() {
              secured.countDown();
            }
          };
      LinkSocket link =
          RealSockets.connectLink(loops.next(), relay.relay().addresses().getFirst(), handler);
      link.execute(() -> link.startTls(tls, ByteBuffer.allocate(0)));
      secured.await();
      FutureTask<String> group =
          new FutureTask<>(
              () -> SSL.getGroupName(((ReferenceCountedOpenSslEngine) tls).sslPointer()));
      link.execute(group);
      assertThat(group.get()).isEqualTo(EndToEndTls.POST_QUANTUM);
    } finally {
      loops.stop();
    }
  }

  private static void assertIsNotTrusted(RelayFixture relay, RelayTrust trust, String why)
      throws Exception {
    List<HostPort> relays = List.of(relay.address());
    try (relay;
        TestServer service = TestServer.start(TestServer::echo);
        EndpointFixture rig =
            EndpointFixture.of(
                EndpointFixture.bridge(relays, trust, service.address(), 1),
                WrongRelayIT.impatient(EndpointFixture.broker(relays, trust)))) {
      assertThat(refusal(rig)).contains("closed a connection: relay ", why);
      assertThat(rig.bridgeSaid.awaitProblem("relay ")).contains(why);
      assertThat(relay.pairs()).isZero();
    }
  }

  @Test
  void refusesARelayWithAnotherFingerprint() throws Exception {
    assertIsNotTrusted(
        RelayFixture.start(true),
        new RelayTrust.Pins(Set.of("0".repeat(64))),
        "the relay's certificate has the SHA-256 %s, but the pin is 0000"
            .formatted(Sha256.of(RelayFixture.certificate().certificate())));
  }

  @Test
  void refusesARelayOfAnotherAuthority() throws Exception {
    String why =
        "If the relay's ready line has the same"
            + " sha256, add --relay-pin "
            + Sha256.of(RelayFixture.certificate().certificate());
    RelayTrust other = new RelayTrust.Authorities(EndpointFixture.IDENTITIES.ca().own().chain());
    assertIsNotTrusted(RelayFixture.start(true), other, why);
    assertIsNotTrusted(RelayFixture.start(true), new RelayTrust.SystemAuthorities(), why);
  }

  @Test
  void refusesARelayOfAnotherName() throws Exception {
    KeyedCertificate certificate =
        SelfSigned.make("127.0.0.1", List.of("relay.example", "127.0.0.2"), InstantSource.system());
    assertIsNotTrusted(
        RelayFixture.withCertificate(certificate),
        new RelayTrust.Authorities(certificate.chain()),
        "the relay's certificate is not for 127.0.0.1. Write a name of the certificate in --relay");
  }

  @ParameterizedTest
  @EnumSource(names = {"P256", "P384", "RSA_2048"})
  void trustsEveryKindOfKey(TestCertificates.KeyType keyType) throws Exception {
    TestCertificates.Issued ca = TestCertificates.ca(_ -> {});
    try (RelayFixture relay = RelayFixture.start(true);
        TestServer service = TestServer.start(TestServer::echo);
        EndpointFixture rig =
            EndpointFixture.of(
                withIdentity(
                    EndpointFixture.bridge(
                        List.of(relay.address()), relay.trust(), service.address(), 1),
                    identity(ca, Role.BRIDGE, keyType)),
                withIdentity(
                    EndpointFixture.broker(List.of(relay.address()), relay.trust()),
                    identity(ca, Role.BROKER, keyType)));
        Socket caller = rig.call()) {
      caller.getOutputStream().write('x');
      assertThat(caller.getInputStream().read()).isEqualTo('x');
    }
  }

  private static EndpointIdentity identity(
      TestCertificates.Issued ca, Role role, TestCertificates.KeyType keyType)
      throws GeneralSecurityException {
    TestCertificates.Issued leaf =
        TestCertificates.leaf(ca, role, wanted -> wanted.keyType = keyType);
    return new EndpointIdentity(ca.certificate(), List.of(leaf.certificate()), leaf.key());
  }
}
