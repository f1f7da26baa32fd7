package org.beaconrelay.endpoint;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.Socket;
import java.time.Duration;
import java.util.List;
import org.beaconrelay.endpoint.broker.Broker;
import org.beaconrelay.endpoint.tls.EndpointIdentity;
import org.beaconrelay.testing.Patience;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/// How many tunnels a broker keeps, and how long.
@ExtendWith(LeakCheck.class)
final class TunnelPoolIT {
  private static final Duration PATIENCE = Duration.ofSeconds(30);

  private static Broker.Settings broker(
      RelayFixture relay, boolean dialsAhead, EndpointIdentity identity) {
    Broker.Settings settings = EndpointFixture.broker(List.of(relay.address()), relay.trust());
    return EndpointFixture.brokerSettings(
        settings.route().relays(),
        settings.route().trust(),
        identity,
        settings.listen(),
        settings.waitTimeout(),
        dialsAhead,
        settings.maxConnections());
  }

  private static EndpointFixture start(
      RelayFixture relay, TestServer service, boolean dialsAhead, EndpointIdentity brokerIdentity)
      throws IOException {
    return EndpointFixture.of(
        EndpointFixture.bridge(List.of(relay.address()), relay.trust(), service.address(), 2),
        broker(relay, dialsAhead, brokerIdentity));
  }

  private static void assertCarries(EndpointFixture rig) throws IOException {
    try (Socket caller = rig.call()) {
      caller.getOutputStream().write("x".getBytes(US_ASCII));
      assertThat(caller.getInputStream().read()).isEqualTo('x');
      caller.shutdownOutput();
      assertThat(caller.getInputStream().read()).isNegative();
    }
  }

  @Test
  void aTunnelCarriesOneConnectionAfterTheOther() throws Exception {
    try (RelayFixture relay = RelayFixture.start(true);
        TestServer service = TestServer.start(TestServer::echo);
        EndpointFixture rig =
            start(relay, service, false, EndpointFixture.IDENTITIES.brokerIdentity())) {
      for (int i = 0; i < 20; i++) {
        assertCarries(rig);
        Patience.until(PATIENCE, "the bridge is idle", () -> rig.bridge.openConnections() == 0);
      }
      assertThat(service.accepted()).isEqualTo(20);
      assertThat(relay.pairs()).isEqualTo(1);
    }
  }

  @Test
  @Tag("slow")
  void aTunnelIsReplacedBeforeACertificateExpires() throws Exception {
    Identities all = EndpointFixture.IDENTITIES;
    EndpointIdentity expiring = all.identity(all.ca().issueBroker(Duration.ofSeconds(20)));
    try (RelayFixture relay = RelayFixture.start(true);
        TestServer service = TestServer.start(TestServer::echo);
        EndpointFixture rig = start(relay, service, true, expiring)) {
      assertCarries(rig);
      Patience.until(PATIENCE, "another tunnel", () -> relay.pairs() > 1);
    }
  }
}
