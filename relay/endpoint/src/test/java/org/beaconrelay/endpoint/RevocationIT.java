package org.beaconrelay.endpoint;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.net.Socket;
import java.net.SocketException;
import java.time.Duration;
import java.util.List;
import org.beaconrelay.endpoint.bridge.Bridge;
import org.beaconrelay.testing.Patience;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/// Brokers that are revoked while they are connected.
@ExtendWith(LeakCheck.class)
final class RevocationIT {
  @Test
  void endsConnectionsWhileTheBridgeDrains() throws Exception {
    ChangingRules rules = new ChangingRules();
    try (RelayFixture relay = RelayFixture.start(true);
        TestServer service = TestServer.start(TestServer::echo);
        EndpointFixture rig =
            EndpointFixture.of(
                EndpointFixture.bridge(
                        List.of(relay.address()), relay.trust(), service.address(), 1)
                    .with(EndpointFixture.IDENTITIES.bridgeIdentity(), rules),
                EndpointFixture.broker(List.of(relay.address()), relay.trust()));
        Socket caller = rig.call()) {
      caller.getOutputStream().write('x');
      assertThat(caller.getInputStream().read()).isEqualTo('x');
      Thread drain =
          Thread.ofVirtual()
              .start(
                  () -> {
                    try {
                      rig.bridge.drain(Duration.ZERO); // without limit
                    } catch (InterruptedException e) {
                      Thread.currentThread().interrupt();
                    }
                  });
      relay.awaitWaitingLinks(0);
      caller.getOutputStream().write('y');
      assertThat(caller.getInputStream().read()).isEqualTo('y');

      rules.revoke();
      assertThatThrownBy(() -> caller.getInputStream().read()).isInstanceOf(SocketException.class);
      rig.bridgeSaid.awaitProblem("the bridge denies access to broker eu-1: it was revoked");
      drain.join();
    }
  }

  @Test
  void endsConnectionsThatHaveNoTunnel() throws Exception {
    ChangingRules rules = new ChangingRules();
    try (RawRig rig = new RawRig()) {
      Bridge bridge = rig.startBridge(TestServer.start(TestServer::echo), rules);
      try (RawPeer broker = rig.rawSession()) {
        assertThat(broker.reachesService(1)).isTrue();
      }
      Patience.until(EndpointFixture.WAIT, "no tunnel", () -> bridge.status().tunnels() == 0);

      rules.revoke();

      rig.said.awaitProblem("it was revoked");
      Patience.until(EndpointFixture.WAIT, "no connection", () -> bridge.openConnections() == 0);
    }
  }

  @Test
  void anotherBrokerOfTheSameNameContinuesNoSession() throws Exception {
    Identities identities = EndpointFixture.IDENTITIES;
    try (RawRig rig = new RawRig()) {
      rig.startBridge(TestServer.start(TestServer::echo), new ChangingRules());
      byte[] id = rig.rawBroker(identities.broker()).greet();

      assertThat(rig.rawBroker(identities.broker()).greet(id)).isEqualTo(id);
      assertThat(rig.rawBroker(identities.ca().issueBroker(Identities.DAY)).greet(id))
          .isNotEqualTo(id);
    }
  }

  @Test
  @Tag("slow")
  void accessEndsIfTheRecordStaysUnreadable() throws Exception {
    ChangingRules rules = new ChangingRules();
    try (RawRig rig = new RawRig()) {
      Bridge bridge = rig.startBridge(TestServer.start(TestServer::echo), rules);
      Socket caller = rig.call(rig.startBroker());
      Patience.until(EndpointFixture.WAIT, "a connection", () -> bridge.openConnections() == 1);

      rules.makeUnreadable();

      rig.said.awaitProblem("cannot check the certificate of a broker");
      caller.getOutputStream().write('x');
      assertThat(caller.getInputStream().read()).isEqualTo('x');
      caller.setSoTimeout(50_000);
      assertThatThrownBy(() -> caller.getInputStream().read()).isInstanceOf(SocketException.class);
      rig.said.awaitProblem("its record could not be read for 30 s");
    }
  }
}
