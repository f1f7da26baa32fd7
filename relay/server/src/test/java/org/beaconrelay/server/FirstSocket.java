package org.beaconrelay.server;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import org.beaconrelay.testing.Patience;

/// Makes the JDK open the descriptors that it creates with the first socket and the first blocked
/// virtual thread. Otherwise they look like a leak.
final class FirstSocket {
  private FirstSocket() {}

  static void use() {
    try (ServerSocketChannel listener = ServerSocketChannel.open().bind(null);
        SocketChannel channel = SocketChannel.open(listener.getLocalAddress())) {
      Thread reader = Thread.ofVirtual().start(() -> readToEnd(channel));
      // Not a read with a timeout: on a busy machine, that can end before the thread has blocked.
      Patience.until(
          Duration.ofMinutes(1), "it blocks", () -> reader.getState() == Thread.State.WAITING);
      channel.shutdownInput();
      reader.join();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } catch (InterruptedException e) {
      throw new IllegalStateException(e);
    }
  }

  private static void readToEnd(SocketChannel channel) {
    try {
      int _ = channel.read(ByteBuffer.allocate(1));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
