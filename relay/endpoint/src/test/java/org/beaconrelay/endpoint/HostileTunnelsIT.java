package org.beaconrelay.endpoint;

import static org.assertj.core.api.Assertions.assertThat;
import static org.beaconrelay.endpoint.EndpointFixture.IDENTITIES;
import static org.beaconrelay.endpoint.RawPeer.ABORTING;
import static org.beaconrelay.endpoint.RawPeer.CONFIRM;
import static org.beaconrelay.endpoint.RawPeer.DATA;
import static org.beaconrelay.endpoint.RawPeer.END;
import static org.beaconrelay.endpoint.RawPeer.FIRST_LIMIT;
import static org.beaconrelay.endpoint.RawPeer.HELLO;
import static org.beaconrelay.endpoint.RawPeer.ID_LENGTH;
import static org.beaconrelay.endpoint.RawPeer.MARK;
import static org.beaconrelay.endpoint.RawPeer.NOTICE;
import static org.beaconrelay.endpoint.RawPeer.OPEN;
import static org.beaconrelay.endpoint.RawPeer.OPENED;
import static org.beaconrelay.endpoint.RawPeer.PING;
import static org.beaconrelay.endpoint.RawPeer.PONG;
import static org.beaconrelay.endpoint.RawPeer.REFUSED;
import static org.beaconrelay.endpoint.RawPeer.REWIND;
import static org.beaconrelay.endpoint.RawPeer.frame;
import static org.beaconrelay.endpoint.RawPeer.join;
import static org.beaconrelay.endpoint.RawPeer.open;

import java.io.IOException;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.beaconrelay.endpoint.broker.Broker;
import org.beaconrelay.endpoint.status.EndpointStatus;
import org.beaconrelay.protocol.Role;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/// Peers that have proved their identity, and then break the protocol of a tunnel.
@ExtendWith(LeakCheck.class)
@Tag("slow")
final class HostileTunnelsIT {
  /// More than any limit of an endpoint. Buffers may take all of it, so only a read is sure to find
  /// the end of the tunnel.
  private static final int FLOOD_BYTES = 48 << 20;

  /// The window of a new tunnel, and the frame that fills it.
  private static final int FIRST_TUNNEL_BYTES = (256 + 64) << 10;

  private static Arguments wrong(String message, byte[]... frames) {
    return Arguments.argumentSet(message, message, join(frames));
  }

  private static byte[] repeat(byte[] frame, int times) {
    return join(Collections.nCopies(times, frame).toArray(byte[][]::new));
  }

  /// The frames that a peer of either role sends while connection 1 is open.
  private static Stream<Arguments> toBoth() {
    return Stream.of(
        wrong("bytes that are no frame", new byte[8]),
        wrong("bytes that are no frame", "GET / HTTP/1.1".getBytes(StandardCharsets.US_ASCII)),
        wrong("a frame NOTICE of 4097 bytes", RawTunnel.frame(NOTICE, 4_097, 0)),
        wrong("DATA with a length of 65545", RawTunnel.frame(DATA, 8 + 65_537, 1)),
        wrong("a frame PING of 16777215 bytes", RawTunnel.frame(PING, 0xFF_FFFF, 0)),
        wrong("DATA with a length of 8", frame(DATA, 1, 0, 0)),
        wrong("a damaged frame CONFIRM", frame(CONFIRM, 1, 0L)),
        wrong("position 5 of connection 1 instead of 0", frame(DATA, 1, 5, 0, (byte) 1)),
        wrong("confirmed more than it was sent", frame(CONFIRM, 1, 9L, 0L)),
        wrong("confirmed more than it was sent", frame(REWIND, 1, 9L, 0L)),
        wrong("a damaged frame REWIND", frame(REWIND, 1, 0L)),
        wrong("a damaged frame ABORTING", frame(ABORTING, 1)),
        wrong("a damaged frame PONG", frame(PONG, MARK)),
        wrong("answered a mark that was not sent", repeat(frame(PONG, MARK, 0L), 100)),
        wrong("data behind the end", frame(END, 1, 0, 0), frame(DATA, 1, 1, 0, (byte) 1)),
        wrong("ended connection 1 twice", frame(END, 1, 0, 0), frame(END, 1, 1, 0)),
        wrong("a second HELLO", frame(HELLO, 0)));
  }

  static Stream<Arguments> toBridge() {
    byte[][] skipping =
        IntStream.range(2, 10_010)
            .mapToObj(i -> frame(OPEN, 2 * i, 1, 0L, 0L, 1, (byte) 1))
            .toArray(byte[][]::new);
    return Stream.concat(
        toBoth(),
        Stream.of(
            wrong("a damaged OPEN", open(-1, 0)),
            wrong("a damaged request", frame(OPEN, 2, 1, 0L, 0L, 1, new byte[] {0, 0, 4, 10})),
            wrong(
                "an invalid service name", frame(OPEN, 2, 1, 0L, 0L, 1, new byte[] {0, 1, '/', 0})),
            wrong("skips too many connection numbers", skipping),
            wrong("the broker sent REFUSED", frame(REFUSED, 1, 0, 0, (byte) 1))));
  }

  static Stream<Arguments> toBroker() {
    return Stream.concat(toBoth(), Stream.of(wrong("the bridge sent OPEN", open(2, 0))));
  }

  /// Starts the endpoint of the other role, and opens connection 1.
  ///
  /// @param application the behaviour of the service or the caller
  private static RawPeer connected(RawRig rig, Role role, Consumer<Socket> application)
      throws Exception {
    if (role == Role.BROKER) {
      rig.startBridge(TestServer.start(application::accept));
      RawPeer broker = rig.rawSession();
      broker.send(open(1, FIRST_LIMIT));
      return broker;
    }
    Socket caller = rig.call(rig.startBroker());
    Thread.ofVirtual().start(() -> application.accept(caller));
    RawPeer bridge = rig.rawBridge();
    bridge.welcome(new byte[ID_LENGTH], false);
    bridge.await(OPEN);
    return bridge;
  }

  private static void assertEnds(Role role, String message, byte[] frames) throws Exception {
    try (RawRig rig = new RawRig()) {
      RawPeer peer = connected(rig, role, TestServer::readAll);
      peer.send(frames);
      assertThat(rig.said.awaitProblem("ended a tunnel: ")).contains(message);
      peer.assertIsClosed();
    }
  }

  @ParameterizedTest
  @MethodSource("toBridge")
  void aBridgeEndsTheTunnelOfAFalseBroker(String message, byte[] frames) throws Exception {
    assertEnds(Role.BROKER, message, frames);
  }

  @ParameterizedTest
  @MethodSource("toBroker")
  void aBrokerEndsTheTunnelOfAFalseBridge(String message, byte[] frames) throws Exception {
    assertEnds(Role.BRIDGE, message, frames);
  }

  @Test
  void aBridgeCannotContinueASessionThatTheBrokerDoesNotHave() throws Exception {
    try (RawRig rig = new RawRig()) {
      rig.call(rig.startBroker());
      rig.rawBridge().welcome(new byte[ID_LENGTH], true);
      rig.said.awaitProblem("the bridge named a wrong session");
    }
  }

  // ---- memory

  @ParameterizedTest
  @EnumSource
  void aPeerThatReadsNoAnswersIsCutOff(Role role) throws Exception {
    byte[] pings = repeat(frame(PING, 0), 2_000);
    try (RawRig rig = new RawRig()) {
      RawPeer peer = connected(rig, role, TestServer::readAll);
      RawPeer.assertIsCutOff(
          () -> {
            for (int sent = 0; sent < FLOOD_BYTES; sent += pings.length) {
              peer.send(pings);
            }
            peer.await();
          });
      rig.said.awaitProblem("the peer does not read the answers to its frames");
    }
  }

  /// Counts the bytes of DATA until so many have come, and then none for a while.
  private static int receiveUntilQuiet(RawPeer peer, int leastBytes, boolean answersMarks)
      throws Exception {
    long dueNs = System.nanoTime() + EndpointFixture.WAIT.toNanos();
    int bytes = 0;
    for (int quietRounds = 0; quietRounds < 10 || bytes < leastBytes; quietRounds++) {
      assertThat(System.nanoTime() - dueNs).as("time is left after %d bytes", bytes).isNegative();
      Thread.sleep(20);
      peer.send(frame(PING, 0));
      RawTunnel.Frame next;
      do {
        next = peer.frames().receive();
        if (next.type() == DATA) {
          bytes += next.payload().length - 8;
          quietRounds = 0;
          dueNs = System.nanoTime() + EndpointFixture.WAIT.toNanos(); // a busy host sends slowly
        } else if (next.type() == PING && next.number() == MARK && answersMarks) {
          peer.answerMark();
        }
      } while (next.type() != PONG);
    }
    return bytes;
  }

  @ParameterizedTest
  @EnumSource
  void aPeerThatNeverConfirmsGetsLittleDespiteItsLimit(Role role) throws Exception {
    try (RawRig rig = new RawRig()) {
      RawPeer peer = connected(rig, role, socket -> TestSockets.send(socket, FLOOD_BYTES));
      peer.send(frame(CONFIRM, 1, 0L, Long.MAX_VALUE));

      assertThat(receiveUntilQuiet(peer, 2 * FIRST_TUNNEL_BYTES, true)).isLessThan(13 << 20);
    }
  }

  @ParameterizedTest
  @EnumSource
  void aPeerThatAnswersNoMarksGetsOneWindowOfTheTunnel(Role role) throws Exception {
    try (RawRig rig = new RawRig()) {
      RawPeer peer = connected(rig, role, socket -> TestSockets.send(socket, FLOOD_BYTES));
      peer.send(frame(CONFIRM, 1, 0L, Long.MAX_VALUE));

      assertThat(receiveUntilQuiet(peer, 256 << 10, false)).isLessThan(FIRST_TUNNEL_BYTES);

      peer.answerMark();
      peer.answerMark();
      peer.await(DATA);
    }
  }

  /// A limit can fall, so data beyond it is no error. The broker keeps what its budget allows.
  @Test
  void aPeerThatIgnoresTheLimitHasToSendAgain() throws Exception {
    try (RawRig rig = new RawRig()) {
      Broker broker = rig.startBroker();
      Socket caller = rig.call(broker);
      RawPeer bridge = rig.rawBridge();
      bridge.welcome(new byte[ID_LENGTH], false);
      bridge.await(OPEN);

      long kept = floodUntilRewind(bridge, broker.status().sessions().bufferLimitBytes() / 2);

      EndpointStatus.Sessions sessions = broker.status().sessions();
      assertThat(sessions.drops()).isEqualTo(1);
      assertThat(sessions.bufferBytes()).isLessThan(sessions.bufferLimitBytes() / 4);
      for (long left = kept; left > 0; left -= 1 << 22) {
        caller.getInputStream().skipNBytes(Math.min(left, 1 << 22));
        bridge.sync(); // keeps the tunnel alive
      }
      bridge.send(frame(DATA, 1, (int) kept, 0, (byte) 7), frame(END, 1, (int) kept + 1, 0));
      assertThat(caller.getInputStream().readAllBytes()).containsExactly(7);
    }
  }

  /// @return the position from which the endpoint wants the data again
  private static long floodUntilRewind(RawPeer peer, long atMostBytes) throws IOException {
    byte[] zeros = new byte[1 << 16];
    for (long sent = 0; sent < atMostBytes; ) {
      for (int i = 0; i < 64; i++, sent += zeros.length) {
        peer.send(frame(DATA, 1, (int) sent, 0, zeros));
      }
      for (RawTunnel.Frame answer : peer.sync()) {
        if (answer.type() == REWIND) {
          return ByteBuffer.wrap(answer.payload()).getLong();
        }
      }
    }
    throw new AssertionError("the endpoint has kept %d bytes".formatted(atMostBytes));
  }

  @Test
  void aBridgeKeepsFewRefusedConnections() throws Exception {
    byte[] unknownService = {1, 'x', 0};
    try (RawRig rig = new RawRig()) {
      rig.startBridge(TestServer.start(TestServer::echo));
      RawPeer broker = rig.rawSession();
      long kept = 0;
      for (int first = 1; first < 10_000; first += 1_000) {
        broker.send(
            IntStream.range(first, first + 1_000)
                .mapToObj(number -> frame(OPEN, number, 1, 0L, 0L, 1, (byte) 0, unknownService))
                .toArray(byte[][]::new));
        kept += broker.sync().stream().filter(answer -> answer.type() == OPENED).count();
      }

      assertThat(kept).isEqualTo(1_000 + 4_096);
      assertThat(rig.rawSession(IDENTITIES.ca().issueBroker(Identities.DAY)).reachesService(1))
          .isTrue();
    }
  }
}
