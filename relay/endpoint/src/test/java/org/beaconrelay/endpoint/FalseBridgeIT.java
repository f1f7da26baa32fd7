package org.beaconrelay.endpoint;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.Socket;
import java.net.SocketException;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Future;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSocket;
import org.beaconrelay.client.RelayLink;
import org.beaconrelay.endpoint.broker.Broker;
import org.beaconrelay.endpoint.tls.EndpointIdentity;
import org.beaconrelay.protocol.Announce;
import org.beaconrelay.protocol.Role;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/// A relay pairs a broker with links that announce as bridges but cannot prove it.
@ExtendWith(LeakCheck.class)
@Tag("slow")
final class FalseBridgeIT {
  private static final String SECRET = "the caller's secret";

  /// The behaviour of a false bridge after pairing.
  enum Conduct {
    CLOSES("the peer closed the link"),
    RESETS(""),
    STAYS_SILENT("no answer in time"),
    SPEAKS_NO_TLS("TLS failed: "),
    SHOWS_ANOTHER_CERTIFICATE("the peer's certificate is not issued by this bridge CA itself");

    private final String reason;

    Conduct(String reason) {
      this.reason = reason;
    }

    String message() {
      return (this == SHOWS_ANOTHER_CERTIFICATE
              ? "the peer did not prove that it is the bridge: "
              : "the handshake with the bridge did not finish: ")
          + reason;
    }

    /// @param heard gets the bytes from the broker, also those in front of a reset
    void with(Socket broker, OutputStream heard) throws IOException, GeneralSecurityException {
      switch (this) {
        case CLOSES -> {
          broker.shutdownOutput(); // a close would send a reset if the ClientHello is unread
          broker.getInputStream().transferTo(heard);
        }
        case RESETS -> {
          int _ =
              broker.getInputStream().read(); // before its handshake, a broker sees only the end
          TestSockets.reset(broker);
        }
        case STAYS_SILENT -> {
          broker.getInputStream().transferTo(heard);
        }
        case SPEAKS_NO_TLS -> {
          broker.getOutputStream().write("220 mail.example ESMTP\r\n".getBytes(US_ASCII));
          broker.getInputStream().transferTo(heard);
        }
        case SHOWS_ANOTHER_CERTIFICATE -> {
          SSLSocket tls =
              (SSLSocket)
                  Identities.make()
                      .bridge()
                      .serverContext()
                      .getSocketFactory()
                      .createSocket(broker, null, broker.getPort(), false);
          tls.setUseClientMode(false);
          tls.getInputStream().transferTo(heard);
        }
      }
    }
  }

  /// Announces as a bridge, and returns when the link waits. The relay pairs the newest waiting
  /// link first.
  ///
  /// @return the bytes received from the broker
  private static Future<String> await(RelayFixture relay, Conduct conduct) throws Exception {
    return TestDialler.whenWaiting(
        onWaiting -> {
          EndpointIdentity identity = EndpointFixture.IDENTITIES.bridgeIdentity();
          try (RelayLink link = TestDialler.connect(relay)) {
            link.awaitPaired(
                new Announce(Role.BRIDGE, true, identity.infoHash(), 0),
                (nonce, binding) -> identity.proofSigner().prove(Role.BRIDGE, nonce, binding),
                onWaiting);
            ByteArrayOutputStream heard = new ByteArrayOutputStream();
            try {
              conduct.with(link.socket(), heard);
            } catch (SocketException | SSLException _) {
              // The broker has closed the link.
            }
            return heard.toString(StandardCharsets.ISO_8859_1);
          }
        });
  }

  private static Socket call(Broker broker) {
    try {
      return new Socket(broker.address().getAddress(), broker.address().getPort());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @ParameterizedTest
  @CsvSource({
    "false,CLOSES",
    "false,RESETS",
    "false,STAYS_SILENT",
    "false,SPEAKS_NO_TLS",
    "false,SHOWS_ANOTHER_CERTIFICATE",
    "true,STAYS_SILENT",
    "true,SHOWS_ANOTHER_CERTIFICATE"
  })
  void aCallerReachesTheBridgeDespiteFalseBridges(boolean proof, Conduct conduct) throws Exception {
    try (RelayFixture relay = RelayFixture.plain(proof);
        TestServer service = TestServer.start(TestServer::echo);
        EndpointFixture rig = EndpointFixture.start(relay, service, 1)) {
      List<Future<String>> heard = new ArrayList<>();
      for (int i = 0; i < 3; i++) {
        heard.add(await(relay, conduct));
      }
      try (Socket caller = rig.call()) {
        caller.getOutputStream().write(SECRET.getBytes(US_ASCII));
        caller.shutdownOutput();
        assertThat(caller.getInputStream().readAllBytes()).isEqualTo(SECRET.getBytes(US_ASCII));
      }
      for (Future<String> one : heard) {
        assertThat(one.get()).doesNotContain(SECRET);
      }
      if (conduct == Conduct.STAYS_SILENT) {
        assertThat(heard.getLast().get()).as("the ClientHello").contains("beacon-tunnel/");
      }
      assertThat(service.accepted()).isEqualTo(1);
      assertThat(rig.brokerSaid.awaitProblem("delayed a connection: relay "))
          .contains(conduct.message());
      assertThat(rig.brokerSaid.problems())
          .as("one line for all attempts")
          // After the caller's dial, the broker can meet a false bridge that is left.
          .filteredOn(line -> !line.startsWith("could not open a tunnel to a further bridge"))
          .hasSize(1);
    }
  }

  @ParameterizedTest
  @EnumSource
  void aCallerIsResetAfterTheWaitTimeout(Conduct conduct) throws Exception {
    RecordingObserver said = new RecordingObserver();
    try (RelayFixture relay = RelayFixture.start(false)) {
      Broker.Settings usual = EndpointFixture.broker(List.of(relay.address()), relay.trust());
      // The broker gives a silent bridge 3 s, and must reach the second one in time.
      Duration waitTimeout = Duration.ofSeconds(conduct == Conduct.STAYS_SILENT ? 9 : 4);
      List<Future<String>> heard = List.of(await(relay, conduct), await(relay, conduct));
      try (Broker broker =
              Broker.start(
                  EndpointFixture.brokerSettings(
                      usual.route().relays(),
                      usual.route().trust(),
                      usual.identity(),
                      usual.listen(),
                      waitTimeout,
                      /* dialsAhead= */ false,
                      1),
                  said);
          Socket caller = call(broker)) {
        caller.getOutputStream().write(SECRET.getBytes(US_ASCII));
        assertThatThrownBy(() -> caller.getInputStream().read())
            .isInstanceOf(SocketException.class);
        String why = conduct.message();
        assertThat(said.awaitProblem("closed a connection: relay ")).contains(why);
        assertThat(said.problems()).as("one line for all attempts").hasSizeLessThan(3);
      }
      for (Future<String> one : heard) {
        assertThat(one.get()).doesNotContain(SECRET);
      }
    }
  }
}
