package org.beaconrelay.endpoint;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.buffer.ByteBuf;
import java.io.EOFException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.security.cert.Certificate;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.beaconrelay.base.pki.KeyedCertificate;
import org.beaconrelay.endpoint.bridge.Bridge;
import org.beaconrelay.endpoint.broker.Broker;
import org.beaconrelay.endpoint.broker.Listener;
import org.beaconrelay.endpoint.dial.DialledLink;
import org.beaconrelay.endpoint.dial.RelayRoute;
import org.beaconrelay.endpoint.net.LinkHandler;
import org.beaconrelay.endpoint.tls.EndToEndTls;
import org.beaconrelay.endpoint.tls.EndpointIdentity;
import org.beaconrelay.machines.bridge.ServiceLimits;
import org.beaconrelay.protocol.BridgeTag;
import org.beaconrelay.protocol.Role;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Replaces the certificate of an endpoint while it runs.
final class RenewalIT {
  private static final Identities IDENTITIES = EndpointFixture.IDENTITIES;

  /// The certificate that the bridge shows to a new broker.
  private static Certificate shownByBridge(RelayFixture relay) throws Exception {
    try (DialledLink link =
        TestDialler.dial(
            "relay",
            new InetSocketAddress(InetAddress.getLoopbackAddress(), relay.port()),
            relay.trust(),
            Role.BROKER,
            IDENTITIES.brokerIdentity())) {
      link.awaitPaired(BridgeTag.NONE, 0, () -> {});
      CompletableFuture<Certificate> shown = new CompletableFuture<>();
      link.secure(
          new EndToEndTls(
              Role.BROKER, IDENTITIES.brokerIdentity(), InstantSource.system(), false, false),
          tunnel ->
              new LinkHandler() {
                // A bridge that reads the close with the end of the handshake reports a problem.
                @Override
                public void onReceived(ByteBuf firstFrame) {
                  firstFrame.release();
                  shown.complete(tunnel.tls().peer());
                }

                @Override
                public void onInputEnd() {
                  onFailure(new EOFException());
                }

                @Override
                public void onFailure(Throwable problem) {
                  shown.completeExceptionally(problem);
                }
              });
      return shown.get();
    }
  }

  private static EndpointIdentity invitation() {
    return IDENTITIES.identity(IDENTITIES.invitation());
  }

  private static Bridge.Settings issuingBridge(RelayFixture relay, TestServer service) {
    return new Bridge.Settings(
        new RelayRoute(List.of(relay.address()), Map.of(), relay.trust()),
        List.of(IDENTITIES.bridgeIdentity()),
        EndpointFixture.services(service.address()),
        2,
        new ServiceLimits(1_000, Map.of()),
        4_096,
        1_024,
        new ChangingRules(),
        false);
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
      assertThat(shownByBridge(relay)).isEqualTo(IDENTITIES.bridge().certificate());

      KeyedCertificate renewed = IDENTITIES.ca().issueBridge(Identities.DAY);
      rig.bridge.renew(IDENTITIES.identity(renewed), relay.trust());
      rig.broker.renew(
          IDENTITIES.identity(IDENTITIES.ca().issueBroker(Identities.DAY)), relay.trust());
      System.gc(); // the TLS contexts of the old certificates must outlive their tunnels

      assertThat(shownByBridge(relay)).isEqualTo(renewed.certificate());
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
            EndpointFixture.of(
                issuingBridge(relay, hanging),
                EndpointFixture.brokerSettings(
                    List.of(hanging.address(), relay.address()),
                    relay.trust(),
                    IDENTITIES.brokerIdentity(),
                    EndpointFixture.broker(List.of(), relay.trust()).listen(),
                    Duration.ofSeconds(1),
                    /* dialsAhead= */ false,
                    1))) {
      rig.bridgeSaid.awaitReady();
      assertThatThrownBy(
              () ->
                  rig.broker
                      .enroller()
                      .certify(
                          invitation(),
                          () -> {
                            throw new IllegalStateException("a bridge was found");
                          }))
          .hasMessage("a bridge was found");
    }
  }

  @Test
  void aResetDuringARequestForACertificateIsNamedInPlainWords() throws Exception {
    try (RelayFixture relay = RelayFixture.start(true);
        TestServer service = TestServer.start(TestServer::echo);
        EndpointFixture rig =
            EndpointFixture.of(
                issuingBridge(relay, service),
                EndpointFixture.broker(List.of(relay.address()), relay.trust()))) {
      Broker.Request request =
          () -> {
            relay.relay().close();
            return new byte[1];
          };
      assertThatThrownBy(() -> rig.broker.enroller().certify(invitation(), request))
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
                    /* dialsAhead= */ false,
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
