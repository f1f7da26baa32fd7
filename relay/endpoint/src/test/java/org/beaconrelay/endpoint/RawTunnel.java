package org.beaconrelay.endpoint;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.concurrent.BlockingQueue;
import org.beaconrelay.testing.Patience;

/// The test's end of a tunnel, which can send any frame at any time. The types are those on the
/// wire.
public record RawTunnel(Socket socket, DataInputStream in, DataOutputStream out)
    implements AutoCloseable {
  public static final int OPEN = 1;
  public static final int DATA = 2;
  public static final int END = 3;
  public static final int REFUSED = 4;
  public static final int RESET = 5;
  public static final int CLOSE = 6;
  public static final int PING = 7;
  public static final int PONG = 8;
  public static final int SERVICES = 9;
  public static final int CERTIFY = 10;

  /// A request for the only service, on behalf of an unknown caller.
  private static final byte[] REQUEST = {0, 0};

  /// A received frame.
  @SuppressWarnings("ArrayRecordComponent") // nobody compares them
  public record Frame(int type, int number, byte[] payload) {}

  static RawTunnel on(Socket socket) throws IOException {
    return new RawTunnel(
        socket,
        new DataInputStream(socket.getInputStream()),
        new DataOutputStream(socket.getOutputStream()));
  }

  /// A server that offers one service, and passes its tunnels to the test.
  static TestServer falseBridge(BlockingQueue<RawTunnel> tunnels) throws IOException {
    return TestServer.start(
        socket -> {
          RawTunnel tunnel = RawTunnel.on(socket);
          socket.setSoTimeout(20_000);
          tunnel.send(SERVICES, 0, (byte) 0);
          tunnels.add(tunnel);
          Patience.until(Duration.ofMinutes(2), "closed by the test", socket::isClosed);
        });
  }

  void open(int number) throws IOException {
    send(OPEN, number, REQUEST);
  }

  void send(int type, int number, byte... payload) throws IOException {
    out.write(frame(type, payload.length, number, payload));
  }

  /// @param length the length field of the header
  public static byte[] frame(int type, int length, int number, byte... payload) {
    return ByteBuffer.allocate(8 + payload.length)
        .putInt(type << 24 | length)
        .putInt(number)
        .put(payload)
        .array();
  }

  Frame receive() throws IOException {
    int header = in.readInt();
    int number = in.readInt();
    return new Frame(header >>> 24, number, in.readNBytes(header & 0xFF_FFFF));
  }

  /// Receives frames until one has this type.
  Frame await(int type) throws IOException {
    Frame frame = receive();
    while (frame.type() != type) {
      frame = receive();
    }
    return frame;
  }

  @Override
  public void close() throws IOException {
    socket.close();
  }
}
