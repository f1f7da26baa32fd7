package org.beaconrelay.endpoint;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.Socket;
import java.net.SocketException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.beaconrelay.base.net.HostPort;
import org.beaconrelay.endpoint.broker.Broker;
import org.beaconrelay.endpoint.status.PeerStatus;
import org.beaconrelay.endpoint.tls.RelayTrust;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/// A broker stops its attempts when a caller's wait timeout expires.
@ExtendWith(LeakCheck.class)
final class WaitTimeoutIT {
  private static final Duration PATIENCE = Duration.ofSeconds(20);
  private static final Duration WAIT = Duration.ofMillis(500);

  private static Broker start(List<HostPort> relays, RecordingObserver said) throws IOException {
    Broker.Settings usual = EndpointFixture.broker(relays, new RelayTrust.Plain());
    return Broker.start(
        EndpointFixture.brokerSettings(
            usual.route().relays(),
            usual.route().trust(),
            usual.identity(),
            usual.listen(),
            WAIT,
            /* dialsAhead= */ false,
            1),
        said);
  }

  private static Socket call(Broker broker) throws IOException {
    return new Socket(broker.address().getAddress(), broker.address().getPort());
  }

  private static void assertIsReset(Socket caller) {
    assertThatThrownBy(() -> caller.getInputStream().read()).isInstanceOf(SocketException.class);
  }

  /// The caller must not wait the ten seconds that the link waits for the relay's answer.
  @Test
  void aRelayThatIsSilentDoesNotHoldTheCaller() throws Exception {
    RecordingObserver said = new RecordingObserver();
    try (TestServer silent = TestServer.start(TestServer::readAll);
        Broker broker = start(List.of(silent.address()), said);
        Socket caller = call(broker)) {
      assertIsReset(caller);
      said.awaitProblem("closed a connection: no answer in time");
      assertThat(broker.status().relays())
          .noneMatch(relay -> relay.state() == PeerStatus.State.LOST);
    }
  }

  @Test
  void endsTheLinkWhenNoCallerIsLeft() throws Exception {
    CountDownLatch closed = new CountDownLatch(1);
    TestServer.Behaviour readAll =
        link -> {
          TestServer.readAll(link);
          closed.countDown();
        };
    try (TestServer silent = TestServer.start(readAll);
        Broker broker = start(List.of(silent.address()), new RecordingObserver())) {
      // On a busy host, the wait timeout can expire before the broker has begun a link.
      do {
        try (Socket caller = call(broker)) {
          assertIsReset(caller);
        }
      } while (silent.accepted() == 0);
      assertThat(closed.await(PATIENCE.toSeconds(), TimeUnit.SECONDS)).isTrue();
      assertThat(broker.status().relays())
          .noneMatch(relay -> relay.state() == PeerStatus.State.LOST);
    }
  }
}
