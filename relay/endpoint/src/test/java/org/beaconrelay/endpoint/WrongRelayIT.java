package org.beaconrelay.endpoint;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.OutputStream;
import java.net.Socket;
import java.net.SocketException;
import java.time.Duration;
import java.util.List;
import org.beaconrelay.base.net.HostPort;
import org.beaconrelay.endpoint.broker.Broker;
import org.beaconrelay.endpoint.tls.RelayTrust;
import org.beaconrelay.protocol.Announce;
import org.beaconrelay.protocol.Frame;
import org.beaconrelay.protocol.RejectReason;
import org.beaconrelay.testing.Patience;
import org.beaconrelay.testing.StablePorts;
import org.beaconrelay.testing.TestHostNames;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Endpoints that connect to something other than a relay.
@ExtendWith(LeakCheck.class)
@Tag("slow")
final class WrongRelayIT {
  private static final Duration PATIENCE = Duration.ofSeconds(30);
  private static final RelayTrust PLAIN = new RelayTrust.Plain();

  /// Creates a broker that tries each relay once or twice.
  static Broker.Settings impatient(Broker.Settings settings) {
    return EndpointFixture.brokerSettings(
        settings.route().relays(),
        settings.route().trust(),
        settings.identity(),
        settings.listen(),
        Duration.ofSeconds(1),
        settings.dialsAhead(),
        settings.maxConnections());
  }

  private static EndpointFixture rigAt(TestServer relay, RelayTrust trust) throws IOException {
    List<HostPort> relays = List.of(relay.address());
    HostPort nowhere = new HostPort("127.0.0.1", 1);
    return EndpointFixture.of(
        EndpointFixture.bridge(relays, trust, nowhere, 1),
        impatient(EndpointFixture.broker(relays, trust)));
  }

  private static void assertIsReset(Socket caller) {
    assertThatThrownBy(() -> caller.getInputStream().read()).isInstanceOf(SocketException.class);
  }

  /// Bridge and broker report the problem, and the bridge retries.
  private static void assertReported(TestServer.Behaviour behaviour, RelayTrust trust, String why)
      throws Exception {
    try (TestServer wrong = TestServer.start(behaviour);
        EndpointFixture rig = rigAt(wrong, trust)) {
      assertThat(rig.refusalAfterADial()).contains(why);
      assertThat(rig.bridgeSaid.awaitProblem("relay %s: ".formatted(wrong.address())))
          .contains(why);
      int before = wrong.accepted();
      Patience.until(PATIENCE, "another try", () -> wrong.accepted() > before);
      assertThat(rig.bridgeSaid.isReady()).isFalse();
      assertThat(rig.bridgeSaid.problems()).as("reported once").hasSize(1);
    }
  }

  private static TestServer.Behaviour answering(byte[] answer) {
    return socket -> {
      socket.getInputStream().readNBytes(1);
      socket.getOutputStream().write(answer);
      TestServer.readAll(socket);
    };
  }

  private static TestServer.Behaviour answering(Frame... frames) {
    return socket -> {
      socket.getInputStream().readNBytes(Announce.LENGTH);
      for (Frame frame : frames) {
        socket.getOutputStream().write(frame.toBytes());
      }
      TestServer.readAll(socket);
    };
  }

  private static void flood(Socket socket) throws IOException {
    OutputStream out = socket.getOutputStream();
    byte[] piece = new byte[1 << 16];
    while (true) {
      out.write(piece);
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "HTTP/1.1 400 Bad Request\r\nConnection: close\r\n\r\n",
        "SSH-2.0-OpenSSH_9.6\r\n",
        "BCN2\2\0\0\0\0\0\0\0\0\0\0\0",
        "BCN1\11\0\0\0\0\0\0\0\0\0\0\0",
        "BCN1\4\143\0\0\0\0\0\0\0\0\0\0"
      })
  void reportsThatTheServerIsNotARelay(String answer) throws Exception {
    assertReported(answering(answer.getBytes(US_ASCII)), PLAIN, "the other end is not a relay: ");
  }

  @Test
  void reportsThatAFloodIsNotARelay() throws Exception {
    assertReported(WrongRelayIT::flood, PLAIN, "the other end is not a relay: ");
    assertReported(
        WrongRelayIT::flood, RelayFixture.pinned(), "the relay does not speak TLS. Check its port");
  }

  @Test
  void reportsThatTheLinkWasClosed() throws Exception {
    assertReported(
        socket -> socket.getInputStream().readNBytes(Announce.LENGTH),
        PLAIN,
        "the relay closed the link. If it expects TLS, remove --relay-tls off");
    assertReported(
        socket -> {
          socket.getInputStream().readNBytes(Announce.LENGTH);
          socket.getOutputStream().write("BCN1\2\0\0".getBytes(US_ASCII));
        },
        PLAIN,
        "the relay closed the link");
  }

  @Test
  void reportsThatTheServerHasNoTls() throws Exception {
    assertReported(
        answering("HTTP/1.1 400 Bad Request\r\n\r\n".getBytes(US_ASCII)),
        RelayFixture.pinned(),
        "the relay does not speak TLS. Check its port");
    assertReported(
        socket -> socket.getInputStream().read(),
        RelayFixture.pinned(),
        "the relay closed the link during the TLS handshake");
  }

  @Test
  void reportsConnectionRefused() throws Exception {
    TestServer gone = TestServer.startAt(StablePorts.next(), TestServer::echo);
    gone.close();
    try (EndpointFixture rig = rigAt(gone, PLAIN)) {
      String why = "relay %s: connection refused".formatted(gone.address());
      assertThat(rig.refusalAfterADial()).contains("closed a connection: " + why);
      rig.bridgeSaid.awaitProblem(why);
    }
  }

  @Test
  void reportsAnUnknownHost() throws Exception {
    List<HostPort> relays = List.of(new HostPort(TestHostNames.UNKNOWN, 443));
    HostPort nowhere = new HostPort("127.0.0.1", 1);
    try (EndpointFixture rig =
            EndpointFixture.of(
                EndpointFixture.bridge(relays, PLAIN, nowhere, 1),
                impatient(EndpointFixture.broker(relays, PLAIN)));
        Socket caller = rig.call()) {
      assertIsReset(caller);
      rig.brokerSaid.awaitProblem("no such host");
      rig.bridgeSaid.awaitProblem("relay %s:443: no such host".formatted(TestHostNames.UNKNOWN));
    }
  }

  /// Sends a frame that never ends, one byte at a time.
  private static void drip(Socket socket) throws IOException {
    Thread reader = Thread.ofVirtual().start(() -> TestServer.readAll(socket));
    int[] bytes = {0};
    byte[] record = {22, 3, 3, 0x40, 0};
    Patience.until(
        PATIENCE,
        "the endpoint gives up",
        () -> {
          try {
            socket.getOutputStream().write(bytes[0] < record.length ? record[bytes[0]] : 0);
            bytes[0] = Math.min(bytes[0] + 1, record.length);
            return !reader.isAlive();
          } catch (IOException e) {
            return true;
          }
        });
  }

  /// Runs all cases in parallel, because each takes the ten seconds of the timeout.
  @Test
  void timesOutOnARelayThatNeverAnswers() throws Exception {
    try (TestServer silent = TestServer.start(TestServer::readAll);
        TestServer dripping = TestServer.start(WrongRelayIT::drip);
        EndpointFixture plain = rigAt(silent, PLAIN);
        EndpointFixture tls = rigAt(silent, RelayFixture.pinned());
        EndpointFixture dripped = rigAt(dripping, RelayFixture.pinned());
        Socket plainCaller = plain.call();
        Socket tlsCaller = tls.call();
        Socket drippedCaller = dripped.call()) {
      for (EndpointFixture rig : List.of(plain, tls, dripped)) {
        rig.bridgeSaid.awaitProblem("no answer in time");
        rig.brokerSaid.awaitProblem("no answer in time");
      }
      tls.bridgeSaid.awaitProblem("check its MTU");
      assertIsReset(plainCaller);
      assertIsReset(tlsCaller);
      assertIsReset(drippedCaller);
    }
  }

  @ParameterizedTest
  @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "WAIT_TIMEOUT")
  void reportsARejectedAnnounce(RejectReason reason) throws Exception {
    try (TestServer rejecting = TestServer.start(answering(new Frame.Rejected(reason)));
        EndpointFixture rig = rigAt(rejecting, PLAIN)) {
      String why = "the relay rejected the announce: " + reason;
      assertThat(rig.refusalAfterADial()).contains("closed a connection: " + why);
      rig.bridgeSaid.awaitProblem("relay %s: %s".formatted(rejecting.address(), why));
    }
  }

  @Test
  void reportsThatNoBridgeWasFound() throws Exception {
    try (TestServer rejecting =
            TestServer.start(answering(new Frame.Rejected(RejectReason.WAIT_TIMEOUT)));
        EndpointFixture rig = rigAt(rejecting, PLAIN)) {
      assertThat(rig.refusalAfterADial()).contains("closed a connection: no bridge within ");
      Patience.until(PATIENCE, "another try", () -> rejecting.accepted() > 2);
      assertThat(rig.bridgeSaid.problems()).isEmpty();
    }
  }

  @Test
  void acceptsWaitingOnlyOnce() throws Exception {
    try (TestServer repeating =
            TestServer.start(
                answering(new Frame.Waiting(), new Frame.Waiting(), new Frame.Waiting()));
        EndpointFixture rig = rigAt(repeating, PLAIN)) {
      rig.bridgeSaid.awaitProblem("the relay sent an unexpected message: Waiting");
    }
  }

  private static void pairWithAMailServer(Socket socket) throws IOException {
    socket.getInputStream().readNBytes(Announce.LENGTH);
    socket.getOutputStream().write(new Frame.Paired(1).toBytes());
    socket.getOutputStream().write("220 mail.example ESMTP\r\n".getBytes(US_ASCII));
    TestServer.readAll(socket);
  }

  @Test
  void reportsThatTheCounterpartSpeaksNoTls() throws Exception {
    try (TestServer pairing = TestServer.start(WrongRelayIT::pairWithAMailServer);
        EndpointFixture rig = rigAt(pairing, PLAIN)) {
      assertThat(rig.refusalAfterADial()).contains("with the bridge did not finish: TLS failed: ");
      rig.bridgeSaid.awaitProblem("rejected a broker: TLS failed: ");
    }
  }

  /// Up to two more links may be dialled before the first failure is known. After that, links are
  /// at least 20 ms apart.
  @Test
  void theBridgePausesBetweenLinksOfStrangers() throws Exception {
    try (TestServer pairing = TestServer.start(WrongRelayIT::pairWithAMailServer);
        EndpointFixture rig = rigAt(pairing, PLAIN)) {
      rig.bridgeSaid.awaitProblem("rejected a broker: ");
      long startNs = System.nanoTime(); // first, so that no link that counts is earlier
      int before = pairing.accepted();
      Patience.until(PATIENCE, "60 more links", () -> pairing.accepted() >= before + 60);
      assertThat(Duration.ofNanos(System.nanoTime() - startNs))
          .isGreaterThan(Duration.ofSeconds(1));
    }
  }
}
