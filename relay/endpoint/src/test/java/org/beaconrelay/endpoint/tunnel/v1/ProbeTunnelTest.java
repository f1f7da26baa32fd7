package org.beaconrelay.endpoint.tunnel.v1;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import org.beaconrelay.endpoint.net.ByteStream;
import org.beaconrelay.endpoint.net.IoLoops;
import org.beaconrelay.endpoint.net.LinkSocket;
import org.beaconrelay.endpoint.net.RealSockets;
import org.beaconrelay.endpoint.net.ServiceProbe;
import org.beaconrelay.endpoint.net.Waits;
import org.beaconrelay.endpoint.session.ProtocolException;
import org.beaconrelay.endpoint.session.RefuseReason;
import org.beaconrelay.endpoint.tunnel.FrameHeader;
import org.beaconrelay.testing.StaleBytes;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Plays the bridge, frame by frame.
final class ProbeTunnelTest {
  private static final Duration PATIENCE = Duration.ofSeconds(30);
  private static final byte UNREACHABLE = (byte) RefuseReason.SERVICE_UNREACHABLE.code();

  private final IoLoops loops = IoLoops.start("probe");
  private Socket bridge;
  private Future<ByteStream> connecting;

  @BeforeEach
  void open() throws Exception {
    try (ServerSocket listener = new ServerSocket(0, 0, InetAddress.getLoopbackAddress())) {
      LinkSocket link =
          RealSockets.connectLink(
              loops.next(), listener.getLocalSocketAddress(), new RealSockets.Discarding());
      ProbeTunnel tunnel = new ProbeTunnel(link);
      link.loop().await(() -> link.setHandler(tunnel));
      bridge = listener.accept();
      bridge.setSoTimeout((int) PATIENCE.toMillis());
      FutureTask<ByteStream> task = new FutureTask<>(() -> tunnel.connect("vault", PATIENCE));
      Thread.ofVirtual().start(task);
      connecting = task;
    }
    expect(FrameType.OPEN, 1);
    expect(FrameType.PING, 1);
  }

  @AfterEach
  void close() throws IOException {
    bridge.close();
    loops.stop();
  }

  private void expect(FrameType type, int number) throws IOException {
    DataInputStream in = new DataInputStream(bridge.getInputStream());
    int typeAndLength = in.readInt();
    assertThat(FrameType.values()[(typeAndLength >>> 24) - 1]).isEqualTo(type);
    assertThat(in.readInt()).isEqualTo(number);
    in.skipNBytes(typeAndLength & 0xFF_FFFF);
  }

  private void send(FrameType type, int number, byte... payload) throws IOException {
    ByteBuffer frame = ByteBuffer.allocate(FrameHeader.LENGTH + payload.length);
    frame.putInt(((type.ordinal() + 1) << 24) | payload.length).putInt(number).put(payload);
    bridge.getOutputStream().write(frame.array());
  }

  @Test
  void isConnectedAtThePongOfItsNumber() throws IOException {
    send(FrameType.PONG, 0);
    send(FrameType.PONG, 1);
    ByteStream stream = Waits.await(connecting, PATIENCE);

    send(FrameType.DATA, 1, (byte) 7);
    assertThat(stream.read(PATIENCE)).containsExactly(7);
  }

  @Test
  void reportsARefusalAfterAnEarlyPong() throws IOException {
    send(FrameType.PONG, 1);
    expect(FrameType.END, 1);
    send(FrameType.REFUSED, 1, UNREACHABLE);

    assertThatThrownBy(() -> Waits.await(connecting, PATIENCE))
        .isInstanceOf(ServiceProbe.RefusedException.class);
  }

  @Test
  void connectsAgainWhenTheServiceHasConfirmedAnEarlyPong() throws IOException {
    send(FrameType.PONG, 1);
    expect(FrameType.END, 1);
    send(FrameType.END, 1);
    expect(FrameType.OPEN, 2);
    expect(FrameType.PING, 2);
    send(FrameType.PONG, 2);

    Waits.await(connecting, PATIENCE).write(new byte[] {7});
    expect(FrameType.DATA, 2);
  }

  @Test
  void failsIfTheBridgeBreaksTheProtocol() throws IOException {
    send(FrameType.REFUSED, 1);

    assertThatThrownBy(() -> Waits.await(connecting, PATIENCE))
        .isInstanceOf(ProtocolException.class);
  }

  @ParameterizedTest
  @CsvSource({"DENIED, 0", "REFUSED, 1"})
  void refusesAFrameWithoutItsReason(FrameType type, int number) throws IOException {
    send(FrameType.PONG, 0, StaleBytes.LETTERS.bytes(StaleBytes.LENGTH));
    send(type, number);
    assertThatThrownBy(() -> Waits.await(connecting, PATIENCE))
        .isInstanceOf(ProtocolException.class)
        .hasMessage("the peer sent a damaged frame " + type);
  }
}
