package org.beaconrelay.endpoint;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.Socket;
import java.nio.ByteBuffer;

/// The test's end of a tunnel, which can send any frame at any time.
public record RawTunnel(Socket socket, DataInputStream in, DataOutputStream out)
    implements AutoCloseable {
  /// A received frame.
  @SuppressWarnings("ArrayRecordComponent") // nobody compares them
  public record Frame(int type, int number, byte[] payload) {}

  static RawTunnel on(Socket socket) throws IOException {
    return new RawTunnel(
        socket,
        new DataInputStream(socket.getInputStream()),
        new DataOutputStream(socket.getOutputStream()));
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
