package org.beaconrelay.endpoint;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.security.cert.Certificate;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.beaconrelay.endpoint.broker.Broker;
import org.beaconrelay.endpoint.broker.Listener;
import org.beaconrelay.endpoint.dial.DialledLink;
import org.beaconrelay.endpoint.machine.TunnelVersion;
import org.beaconrelay.endpoint.net.LinkHandler;
import org.beaconrelay.endpoint.pki.KeyedCertificate;
import org.beaconrelay.endpoint.tls.EndToEndTls;
import org.beaconrelay.endpoint.tunnel.v1.BrokerTunnel;
import org.beaconrelay.protocol.BridgeTag;
import org.beaconrelay.protocol.Role;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Replaces the certificate of an endpoint while it runs.
final class RenewalIT {
  private static final Identities IDENTITIES = EndpointFixture.IDENTITIES;

  /// The certificate that the bridge shows to a new broker.
  private static Certificate shownByBridge(RelayFixture relay, TestServer service)
      throws Exception {
    try (DialledLink link =
            TestDialler.dial(
                "relay",
                new InetSocketAddress(InetAddress.getLoopbackAddress(), relay.port()),
                relay.trust(),
                Role.BROKER,
                IDENTITIES.brokerIdentity());
        TunnelRig owner = TunnelRig.start(service, 1)) {
      link.awaitPaired(BridgeTag.NONE, 0, () -> {});
      CompletableFuture<Certificate> shown = new CompletableFuture<>();
      LinkHandler handler =
          link.secure(
              new EndToEndTls(
                  Role.BROKER,
                  IDENTITIES.brokerIdentity(),
                  InstantSource.system(),
                  false,
                  false,
                  TunnelVersion.V1),
              tunnel -> {
                shown.complete(tunnel.tls().peer());
                return new BrokerTunnel(tunnel.link(), owner);
              });
      // A bridge that reads the close together with the end of the handshake reports a problem.
      ((BrokerTunnel) handler).offer().get();
      return shown.get();
    }
  }

  private static void assertAnswers(Socket caller) throws Exception {
    caller.getOutputStream().write("question".getBytes(US_ASCII));
    assertThat(caller.getInputStream().readNBytes(8)).isEqualTo("question".getBytes(US_ASCII));
  }

  @Test
  void newTunnelsUseTheNewCertificateAndOpenOnesContinue() throws Exception {
    try (RelayFixture relay = RelayFixture.start(true);
        TestServer service = TestServer.start(TestServer::echo);
        EndpointFixture rig = EndpointFixture.start(relay, service);
        Socket caller = rig.call()) {
      assertAnswers(caller);
      assertThat(shownByBridge(relay, service)).isEqualTo(IDENTITIES.bridge().certificate());

      KeyedCertificate renewed = IDENTITIES.ca().issueBridge(Identities.DAY);
      rig.bridge.renew(IDENTITIES.identity(renewed), relay.trust());
      rig.broker.renew(
          IDENTITIES.identity(IDENTITIES.ca().issueBroker(Identities.DAY)), relay.trust());
      System.gc(); // the TLS contexts of the old certificates must outlive their tunnels

      assertThat(shownByBridge(relay, service)).isEqualTo(renewed.certificate());
      assertAnswers(caller);
      try (Socket next = rig.call()) {
        assertAnswers(next);
      }
      assertThat(rig.bridgeSaid.problems()).isEmpty();
      assertThat(rig.brokerSaid.problems()).isEmpty();
    }
  }

  @Test
  @Tag("slow")
  void aRelayThatHangsDoesNotKeepABrokerFromAskingForACertificate() throws Exception {
    try (RelayFixture relay = RelayFixture.start(true);
        TestServer hanging = TestServer.start(socket -> socket.getInputStream().readAllBytes());
        EndpointFixture rig =
            EndpointFixture.ofFirstVersion(
                EndpointFixture.bridge(
                    List.of(relay.address()), relay.trust(), hanging.address(), 2),
                EndpointFixture.brokerSettings(
                    List.of(hanging.address(), relay.address()),
                    relay.trust(),
                    IDENTITIES.brokerIdentity(),
                    EndpointFixture.broker(List.of(), relay.trust()).listen(),
                    Duration.ofSeconds(1),
                    0,
                    1))) {
      rig.bridgeSaid.awaitReady();
      assertThatThrownBy(
              () ->
                  rig.broker.certify(
                      IDENTITIES.brokerIdentity(),
                      relay.trust(),
                      _ -> {
                        throw new IllegalStateException("a bridge was found");
                      }))
          .hasMessage("a bridge was found");
    }
  }

  @Test
  void aResetDuringARequestForACertificateIsNamedInPlainWords() throws Exception {
    try (RelayFixture relay = RelayFixture.start(true);
        TestServer service = TestServer.start(TestServer::echo);
        EndpointFixture rig = EndpointFixture.start(relay, service, 2, Versions.BRIDGE_V1)) {
      Broker.Request request =
          _ -> {
            relay.relay().close();
            return new byte[1];
          };
      assertThatThrownBy(
              () -> rig.broker.certify(IDENTITIES.brokerIdentity(), relay.trust(), request))
          .hasMessageMatching("the request got no answer: [a-z ]+");
    }
  }

  /// A tunnel ends a minute before its certificate expires, but not before there is another one.
  @Test
  @Tag("slow")
  void connectionsStayInAnExpiringTunnelWhileNoRelayTakesLinks() throws Exception {
    KeyedCertificate expiring = IDENTITIES.ca().issueBroker(Duration.ofSeconds(62));
    try (RelayFixture relay = RelayFixture.start(true);
        TestServer service = TestServer.start(TestServer::echo);
        EndpointFixture rig =
            EndpointFixture.of(
                EndpointFixture.bridge(
                    List.of(relay.address()), relay.trust(), service.address(), 2),
                EndpointFixture.brokerSettings(
                    List.of(relay.address()),
                    relay.trust(),
                    IDENTITIES.identity(expiring),
                    List.of(
                        new Listener(
                            new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), "")),
                    EndpointFixture.WAIT,
                    0,
                    1_000));
        Socket caller = rig.call()) {
      assertAnswers(caller);
      relay.relay().stopListening();
      for (int i = 0; i < 28; i++) {
        assertAnswers(caller);
        Thread.sleep(500);
      }
    }
  }
}
