package org.beaconrelay.endpoint;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Arrays;
import java.util.Collection;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.beaconrelay.endpoint.dial.DialledLink;
import org.beaconrelay.endpoint.machine.TunnelVersion;
import org.beaconrelay.endpoint.net.LinkSocket;
import org.beaconrelay.endpoint.session.ProtocolException;
import org.beaconrelay.endpoint.tls.EndToEndTls;
import org.beaconrelay.endpoint.tls.EndpointIdentity;
import org.beaconrelay.endpoint.tunnel.v1.BrokerTunnel;
import org.beaconrelay.endpoint.tunnel.v1.Tunnel;
import org.beaconrelay.protocol.BridgeTag;
import org.beaconrelay.protocol.Role;
import org.beaconrelay.testing.Patience;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Peers that have proved their identity, and then break `beacon-tunnel/1`.
@ExtendWith(LeakCheck.class)
@Tag("slow")
final class HostileTunnelIT {
  private static final Duration PATIENCE = Duration.ofSeconds(20);

  private static byte[] join(byte[]... parts) {
    ByteBuffer all = ByteBuffer.allocate(1 << 10);
    for (byte[] part : parts) {
      all.put(part);
    }
    return Arrays.copyOf(all.array(), all.position());
  }

  private static byte[] frame(int type, int number, byte... payload) {
    return RawTunnel.frame(type, payload.length, number, payload);
  }

  private static byte[] open(int number) {
    return frame(RawTunnel.OPEN, number, (byte) 0, (byte) 0);
  }

  private static <T extends Tunnel> T awaitOne(Collection<T> tunnels) {
    Patience.until(PATIENCE, "a tunnel", () -> !tunnels.isEmpty());
    return tunnels.iterator().next();
  }

  private static void assertFails(Tunnel tunnel, String message) {
    Patience.until(PATIENCE, "the tunnel fails", () -> tunnel.failure() != null);
    assertThat(tunnel.failure()).isInstanceOf(ProtocolException.class).hasMessage(message);
  }

  // ---- wrong frames

  /// What a false broker sends first.
  @SuppressWarnings("ImmutableEnumChecker") // nobody changes the bytes
  enum ToBridge {
    ANOTHER_PROTOCOL(
        "GET / HTTP/1.1\r\n\r\n".getBytes(US_ASCII), "the peer sent bytes that are no frame"),
    TYPE_0(new byte[8], "the peer sent bytes that are no frame"),
    LONG_OPEN(RawTunnel.frame(RawTunnel.OPEN, 4097, 1), "the peer sent a frame OPEN of 4097 bytes"),
    LONG_PING(
        RawTunnel.frame(RawTunnel.PING, 0xFF_FFFF, 0),
        "the peer sent a frame PING of 16777215 bytes"),
    EMPTY_DATA(join(open(1), frame(RawTunnel.DATA, 1)), "the peer sent DATA with a length of 0"),
    LONG_DATA(
        join(open(1), RawTunnel.frame(RawTunnel.DATA, 65_537, 1)),
        "the peer sent DATA with a length of 65537"),
    DATA_WITHOUT_OPEN(
        frame(RawTunnel.DATA, 1, (byte) 1),
        "the peer sent DATA for connection 1, but the latest is 0"),
    DATA_BEHIND_END(
        join(open(1), frame(RawTunnel.END, 1), frame(RawTunnel.DATA, 1, (byte) 1)),
        "the peer sent DATA for connection 1, but the latest is 1"),
    SECOND_OPEN(join(open(1), open(2)), "the peer sent OPEN for connection 2, but the latest is 1"),
    SAME_OPEN(join(open(1), open(1)), "the peer sent OPEN for connection 1, but the latest is 1"),
    DAMAGED_OPEN(
        frame(RawTunnel.OPEN, 1, (byte) 0, (byte) 4, (byte) 10),
        "the broker sent a damaged request for a connection"),
    STRANGE_NAME(
        frame(RawTunnel.OPEN, 1, (byte) 1, (byte) '/', (byte) 0),
        "the broker sent an invalid service name"),
    REFUSED(
        join(open(1), frame(RawTunnel.REFUSED, 1, (byte) 1)),
        "the broker sent REFUSED, which only a bridge sends");

    private final byte[] bytes;
    private final String message;

    ToBridge(byte[] bytes, String message) {
      this.bytes = bytes;
      this.message = message;
    }
  }

  @ParameterizedTest
  @EnumSource
  void aBridgeEndsTheTunnelOfAFalseBroker(ToBridge wrong) throws Exception {
    try (TestServer service = TestServer.start(TestServer::echo);
        TunnelRig rig = TunnelRig.start(service, 10);
        RawTunnel broker = RawTunnel.on(rig.dialBridge())) {
      Tunnel tunnel = awaitOne(rig.bridges());
      broker.out().write(join(wrong.bytes, frame(RawTunnel.PING, 0), open(1), open(2)));
      assertFails(tunnel, wrong.message);
      rig.awaitIdle();
      Patience.until(PATIENCE, "the link is closed", () -> !tunnel.socket().isOpen());
    }
  }

  /// What a false bridge answers to the first OPEN.
  @SuppressWarnings("ImmutableEnumChecker") // nobody changes the bytes
  enum ToBroker {
    ANOTHER_PROTOCOL("220 ready\r\n".getBytes(US_ASCII), "the peer sent bytes that are no frame"),
    OPEN(open(2), "the peer sent OPEN for connection 2, but the latest is 1"),
    NEXT_DATA(
        frame(RawTunnel.DATA, 2, (byte) 1),
        "the peer sent DATA for connection 2, but the latest is 1"),
    NEXT_CLOSE(
        frame(RawTunnel.CLOSE, 2), "the peer sent CLOSE for connection 2, but the latest is 1"),
    UNKNOWN_REASON(
        frame(RawTunnel.REFUSED, 1, (byte) 99),
        "the bridge refused a connection for an unknown reason: 99");

    private final byte[] bytes;
    private final String message;

    ToBroker(byte[] bytes, String message) {
      this.bytes = bytes;
      this.message = message;
    }
  }

  @ParameterizedTest
  @EnumSource
  void aBrokerEndsTheTunnelOfAFalseBridge(ToBroker wrong) throws Exception {
    BlockingQueue<RawTunnel> tunnels = new LinkedBlockingQueue<>();
    try (TestServer falseBridge = RawTunnel.falseBridge(tunnels);
        TunnelRig rig = TunnelRig.start(falseBridge, 10)) {
      rig.useBridge(falseBridge.address());
      try (Socket caller = rig.call();
          RawTunnel bridge = tunnels.take()) {
        bridge.await(RawTunnel.OPEN);
        Tunnel tunnel = awaitOne(rig.brokers());
        bridge.out().write(wrong.bytes);
        assertFails(tunnel, wrong.message);
        assertThatThrownBy(() -> caller.getInputStream().read())
            .isInstanceOf(SocketException.class);
      }
    }
  }

  // ---- reports

  /// Announces with a genuine identity, and waits for a counterpart.
  private static DialledLink pair(RelayFixture relay, Role role) throws IOException {
    DialledLink link =
        TestDialler.dial(
            "relay",
            new InetSocketAddress(InetAddress.getLoopbackAddress(), relay.port()),
            relay.trust(),
            role,
            identity(role));
    link.awaitPaired(BridgeTag.NONE, 0, () -> {});
    return link;
  }

  private static EndpointIdentity identity(Role role) {
    return role == Role.BRIDGE
        ? EndpointFixture.IDENTITIES.bridgeIdentity()
        : EndpointFixture.IDENTITIES.brokerIdentity();
  }

  private static void secure(DialledLink link, Role role, DialledLink.TunnelFactory factory)
      throws IOException {
    link.secure(
        new EndToEndTls(
            role, identity(role), InstantSource.system(), false, false, TunnelVersion.V1),
        factory);
  }

  private static void sendInvalidBytes(DialledLink link) {
    LinkSocket socket = link.socket();
    socket.execute(
        () -> {
          socket.write(Unpooled.copiedBuffer("GET / HTTP/1.1", US_ASCII));
          socket.flush();
        });
  }

  @Test
  void aBridgeReportsAFalseBroker() throws Exception {
    try (RelayFixture relay = RelayFixture.plain(true);
        TestServer service = TestServer.start(TestServer::echo);
        EndpointFixture rig = EndpointFixture.start(relay, service);
        DialledLink link = pair(relay, Role.BROKER);
        TunnelRig owner = TunnelRig.start(service, 1)) {
      secure(link, Role.BROKER, open -> new BrokerTunnel(open.link(), owner));
      sendInvalidBytes(link);
      rig.bridgeSaid.awaitProblem("ended a tunnel: the peer sent bytes that are no frame");
      assertThat(rig.bridgeSaid.problems()).hasSize(1);
    }
  }

  // ---- memory

  private static byte[] repeat(byte[] frame, int times) {
    ByteBuffer all = ByteBuffer.allocate(frame.length * times);
    for (int i = 0; i < times; i++) {
      all.put(frame);
    }
    return all.array();
  }

  @Test
  void aBrokerThatReadsNoAnswersIsCutOff() throws Exception {
    try (TestServer service = TestServer.start(TestServer::echo);
        TunnelRig rig = TunnelRig.start(service, 10);
        RawTunnel broker = RawTunnel.on(rig.dialBridge())) {
      Tunnel tunnel = awaitOne(rig.bridges());
      Flood.assertIsBounded(rig, broker.socket(), repeat(frame(RawTunnel.PING, 0), 1_000));
      assertFails(tunnel, "the peer does not read the answers to its frames");
    }
  }

  @Test
  void aBrokerThatReadsNothingStopsTheService() throws Exception {
    BlockingQueue<Socket> atService = new LinkedBlockingQueue<>();
    try (TestServer service = TestServer.handingOver(atService);
        TunnelRig rig = TunnelRig.start(service, 10);
        RawTunnel broker = RawTunnel.on(rig.dialBridge())) {
      broker.open(1);
      Flood.assertIsBounded(rig, atService.take(), new byte[1 << 16]);
      broker.close();
      rig.awaitIdle();
    }
  }

  @Test
  void aServiceThatReadsNothingStopsTheBroker() throws Exception {
    BlockingQueue<Socket> atService = new LinkedBlockingQueue<>();
    try (TestServer service = TestServer.handingOver(atService);
        TunnelRig rig = TunnelRig.start(service, 10);
        RawTunnel broker = RawTunnel.on(rig.dialBridge())) {
      broker.open(1);
      Flood.assertIsBounded(rig, broker.socket(), frame(RawTunnel.DATA, 1, new byte[1 << 16]));
      broker.close();
      rig.awaitIdle();
    }
  }

  @Test
  void aConnectionThatWaitsForItsServiceStopsTheBroker() throws Exception {
    try (TestServer service = TestServer.start(TestServer::echo);
        TunnelRig rig = TunnelRig.start(service, 1);
        RawTunnel first = RawTunnel.on(rig.dialBridge());
        RawTunnel second = RawTunnel.on(rig.dialBridge())) {
      first.open(1);
      first.send(RawTunnel.DATA, 1, (byte) 1);
      first.await(RawTunnel.DATA);
      second.open(1);
      Flood.assertIsBounded(rig, second.socket(), frame(RawTunnel.DATA, 1, new byte[1 << 16]));
      second.close();
      first.close();
      rig.awaitIdle();
    }
  }
}
