package org.beaconrelay.endpoint.enrolment;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.beaconrelay.endpoint.enrolment.EnrolmentFuzz.frame;

import io.netty.buffer.Unpooled;
import io.netty.handler.ssl.NotSslRecordException;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.beaconrelay.endpoint.RawPeer;
import org.beaconrelay.endpoint.net.MemorySocket;
import org.beaconrelay.machines.tunnel.DeniedException;
import org.beaconrelay.machines.tunnel.DenyReason;
import org.beaconrelay.machines.tunnel.ServiceOffer;
import org.beaconrelay.testing.MarkdownPage;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Both ends of an enrolment without a network, and the example in docs/protocol.md.
final class EnrolmentEndsTest {
  private static final byte[] REQUEST = "request".getBytes(US_ASCII);
  private static final byte[] ANSWER = "answer".getBytes(US_ASCII);

  private final MemorySocket link = new MemorySocket();

  private static byte[] example(String name) throws IOException {
    return MarkdownPage.of("docs/protocol.md").hex("enrolment-" + name);
  }

  private void receive(byte[]... frames) {
    link.receive(Unpooled.wrappedBuffer(RawPeer.join(frames)));
  }

  private BridgeEnrolment bridge(BridgeEnrolment.Issuer issuer) {
    BridgeEnrolment bridge = new BridgeEnrolment(link, Runnable::run, issuer);
    link.setHandler(bridge);
    return bridge;
  }

  private BrokerEnrolment broker() {
    BrokerEnrolment broker = new BrokerEnrolment(link);
    link.setHandler(broker);
    return broker;
  }

  @Test
  void aBridgeAnswersAsInTheExample() throws IOException {
    List<byte[]> requests = new ArrayList<>();
    BridgeEnrolment bridge =
        bridge(
            request -> {
              requests.add(request);
              return ANSWER;
            });

    bridge.offer(ServiceOffer.ENROLMENT);
    assertThat(link.takeSent()).isEqualTo(example("services"));
    receive(example("request"));
    assertThat(link.takeSent()).isEqualTo(example("answer"));
    receive(example("close"));
    bridge.onInputEnd();

    assertThat(requests).containsExactly(REQUEST);
    assertThat(link.isOpen()).isFalse();
    assertThat(bridge.failure()).isNull();
  }

  @Test
  void aBrokerAsksAsInTheExample() throws IOException {
    try (BrokerEnrolment broker = broker()) {
      receive(example("services"), example("answer"));
      broker.awaitAccepted(Duration.ZERO);
      assertThat(broker.certify(REQUEST)).isEqualTo(ANSWER);
      assertThat(link.takeSent()).isEqualTo(example("request"));
    }
    assertThat(link.takeSent()).isEqualTo(example("close"));
    assertThat(link.isOpen()).isFalse();
  }

  @Test
  void aBridgeSaysWhyItDeniesAndCloses() {
    bridge(
        _ -> {
          throw DeniedException.of("eu-1", DenyReason.TWO_KEYS);
        });
    receive(frame(EnrolmentFrame.CERTIFY, REQUEST));
    assertThat(link.takeSent()).containsExactly(12, 0, 0, 1, 0, 0, 0, 0, 3);
    assertThat(link.isOpen()).isFalse();
  }

  @Test
  void aBridgeThatCannotIssueClosesWithoutADenial() {
    bridge(
        _ -> {
          throw new IOException("the disk is full");
        });
    receive(frame(EnrolmentFrame.CERTIFY, REQUEST));
    assertThat(link.takeSent()).isEmpty();
    assertThat(link.isOpen()).isFalse();
  }

  @Test
  void anEnrolmentFinishesWhileBridgeAndRelayStop() throws IOException {
    BridgeEnrolment bridge = bridge(_ -> ANSWER);
    bridge.stop();
    bridge.retire(true);
    receive(example("request"));
    assertThat(link.takeSent()).isEqualTo(example("answer"));
  }

  /// TLS can pass on several records at once, also when the first one has ended the link.
  @Test
  void aBridgeHandlesNoRequestBehindAForbiddenFrame() throws IOException {
    List<Runnable> tasks = new ArrayList<>();
    BridgeEnrolment bridge = new BridgeEnrolment(link, tasks::add, _ -> ANSWER);
    link.setHandler(bridge);
    receive(frame(EnrolmentFrame.CLOSE), frame(EnrolmentFrame.CLOSE));
    bridge.onReceived(Unpooled.wrappedBuffer(example("request")));
    assertThat(tasks).isEmpty();
  }

  @Test
  void theFailureOfABridgeHasNoReceivedBytes() {
    BridgeEnrolment bridge = bridge(_ -> ANSWER);
    bridge.onFailure(new NotSslRecordException("not an SSL/TLS record: 5345"));
    assertThat(bridge.failure()).hasMessage("TLS failed: the peer does not speak TLS");
  }

  /// It could take the new key of a renewal for a copy of the broker, and lock the broker out.
  @ParameterizedTest
  @ValueSource(strings = {"new-key report", "new-key token", "report token"})
  void aBrokerRefusesABridgeThatLacksAName(String names) {
    BrokerEnrolment broker = broker();
    receive(frame(EnrolmentFrame.SERVICES, new ServiceOffer(List.of(names.split(" "))).toBytes()));
    assertThat(link.isOpen()).isFalse();
    assertThatThrownBy(() -> broker.awaitAccepted(Duration.ZERO))
        .hasMessage("the bridge speaks an unknown protocol: check its version");
  }

  /// The payload of CLOSE is ignored.
  @Test
  void aBrokerGivesUpAtTheCloseOfItsBridge() throws IOException {
    BrokerEnrolment broker = broker();
    receive(example("services"), frame(EnrolmentFrame.CLOSE, new byte[Long.BYTES]));
    assertThat(link.isOpen()).isFalse();
    assertThatThrownBy(() -> broker.certify(REQUEST))
        .hasMessage(
            "the request got no answer: the bridge closes the tunnel: it or the relay stops");
  }

  @Test
  void theSeedsOfTheFuzzerPassWhereverTheyAreCut() {
    for (byte[] seed : EnrolmentFuzz.seeds()) {
      for (int length = 0; length <= seed.length; length++) {
        EnrolmentFuzz.fuzzerTestOneInput(Arrays.copyOf(seed, length));
      }
    }
  }
}
