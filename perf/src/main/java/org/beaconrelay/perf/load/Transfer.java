package org.beaconrelay.perf.load;

import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.util.Random;

/// One exchange: the caller names two sizes and sends its upload, and then the service sends the
/// download. Both check every byte.
record Transfer(int uploadBytes, int downloadBytes) {
  /// Both directions repeat this text. Its length is a prime, so that a lost buffer shows.
  private static final ByteBuffer TEXT = ByteBuffer.allocateDirect(65_521);

  static {
    new Random(1).ints(TEXT.capacity()).forEach(value -> TEXT.put((byte) value));
  }

  static Transfer of(boolean isUpload, int bytes) {
    return isUpload ? new Transfer(bytes, 1) : new Transfer(0, bytes);
  }

  /// Returns when the last byte has come. The connection stays open.
  void run(SocketChannel service) throws IOException {
    service.write(
        ByteBuffer.allocate(2 * Integer.BYTES).putInt(uploadBytes).putInt(downloadBytes).flip());
    send(service, uploadBytes);
    receive(service, downloadBytes);
  }

  /// Answers a caller, and waits until it closes.
  static void serve(SocketChannel caller) {
    try (caller) {
      ByteBuffer sizes = ByteBuffer.allocate(2 * Integer.BYTES);
      while (sizes.hasRemaining()) {
        read(caller, sizes);
      }
      receive(caller, sizes.flip().getInt());
      send(caller, sizes.getInt());
      caller.read(sizes.clear());
    } catch (IOException _) {
      // The caller notices if it misses the answer.
    }
  }

  private static void send(SocketChannel to, int bytes) throws IOException {
    for (int done = 0; done < bytes; ) {
      done += to.write(textAt(done, bytes - done));
    }
  }

  private static void receive(SocketChannel from, int bytes) throws IOException {
    ByteBuffer buffer = ByteBuffer.allocate(Math.min(bytes, TEXT.capacity()));
    for (int done = 0; done < bytes; done += buffer.remaining()) {
      read(from, buffer.clear().limit(textAt(done, bytes - done).remaining()));
      if (!buffer.flip().equals(textAt(done, buffer.remaining()))) {
        throw new IOException("a transfer has wrong bytes after %d".formatted(done));
      }
    }
  }

  private static ByteBuffer textAt(int offset, int atMostBytes) {
    int start = offset % TEXT.capacity();
    return TEXT.slice(start, Math.min(atMostBytes, TEXT.capacity() - start));
  }

  private static void read(SocketChannel from, ByteBuffer into) throws IOException {
    if (from.read(into) < 0) {
      throw new EOFException("a transfer has ended early");
    }
  }
}
