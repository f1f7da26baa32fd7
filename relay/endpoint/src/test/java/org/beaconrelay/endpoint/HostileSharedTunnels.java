package org.beaconrelay.endpoint;

import static org.assertj.core.api.Assertions.assertThat;
import static org.beaconrelay.endpoint.EndpointFixture.IDENTITIES;
import static org.beaconrelay.endpoint.RawPeer.CONFIRM;
import static org.beaconrelay.endpoint.RawPeer.DATA;
import static org.beaconrelay.endpoint.RawPeer.END;
import static org.beaconrelay.endpoint.RawPeer.FIRST_LIMIT;
import static org.beaconrelay.endpoint.RawPeer.HELLO;
import static org.beaconrelay.endpoint.RawPeer.ID_LENGTH;
import static org.beaconrelay.endpoint.RawPeer.OPEN;
import static org.beaconrelay.endpoint.RawPeer.OPENED;
import static org.beaconrelay.endpoint.RawPeer.PING;
import static org.beaconrelay.endpoint.RawPeer.REFUSED;
import static org.beaconrelay.endpoint.RawPeer.frame;
import static org.beaconrelay.endpoint.RawPeer.join;
import static org.beaconrelay.endpoint.RawPeer.open;

import java.net.Socket;
import java.util.Collections;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.beaconrelay.protocol.Role;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/// The cases of [HostileTunnelIT] for `beacon-tunnel/2`.
abstract class HostileSharedTunnels {
  /// More than any limit of an endpoint. Buffers may take all of it, so only a read is sure to find
  /// the end of the tunnel.
  private static final int FLOOD_BYTES = 48 << 20;

  private static Arguments wrong(String message, byte[]... frames) {
    return Arguments.argumentSet(message, message, join(frames));
  }

  /// What a peer of either role sends while connection 1 is open.
  private static Stream<Arguments> toBoth() {
    return Stream.of(
        wrong("bytes that are no frame", new byte[8]),
        wrong("a frame PING of 16777215 bytes", RawTunnel.frame(PING, 0xFF_FFFF, 0)),
        wrong("DATA with a length of 8", frame(DATA, 1, 0, 0)),
        wrong("a damaged frame CONFIRM", frame(CONFIRM, 1, 0L)),
        wrong("position 5 of connection 1 instead of 0", frame(DATA, 1, 5, 0, (byte) 1)),
        wrong("confirmed more than it was sent", frame(CONFIRM, 1, 9L, 0L)),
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
            wrong("skips too many connection numbers", skipping),
            wrong("the broker sent REFUSED", frame(REFUSED, 1, 0, 0, (byte) 1))));
  }

  static Stream<Arguments> toBroker() {
    return Stream.concat(toBoth(), Stream.of(wrong("the bridge sent OPEN", open(2, 0))));
  }

  /// Starts the endpoint of the other role, and opens connection 1.
  ///
  /// @param application what the service or the caller does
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
    byte[] pings = join(Collections.nCopies(2_000, frame(PING, 0)).toArray(byte[][]::new));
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

  @ParameterizedTest
  @EnumSource
  void aPeerThatNeverConfirmsGetsLittleDespiteItsLimit(Role role) throws Exception {
    try (RawRig rig = new RawRig()) {
      RawPeer peer = connected(rig, role, socket -> TestSockets.send(socket, FLOOD_BYTES));
      peer.send(frame(CONFIRM, 1, 0L, Long.MAX_VALUE));

      int received = 0;
      for (RawTunnel.Frame next = peer.await(DATA);
          next.type() == DATA;
          next = peer.await(DATA, PING)) {
        received += next.payload().length;
      }

      assertThat(received).isLessThan(13 << 20);
    }
  }

  @Test
  void aPeerThatIgnoresTheLimitIsCutOff() throws Exception {
    try (RawRig rig = new RawRig()) {
      RawPeer bridge = connected(rig, Role.BRIDGE, _ -> {});
      RawPeer.assertIsCutOff(
          () -> {
            for (int sent = 0; sent < FLOOD_BYTES; sent += 1 << 16) {
              bridge.send(frame(DATA, 1, sent, 0, new byte[1 << 16]));
            }
            bridge.await();
          });
      rig.said.awaitProblem("the peer sent more than it was allowed to");
    }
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
