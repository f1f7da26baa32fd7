package org.beaconrelay.app;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;

/// A service that answers each byte with two, and counts.
final class CountingService implements AutoCloseable {
  private static final int TIMEOUT_MS = 60_000;

  /// What each connection has brought, as `PORT:BYTES`.
  final Queue<String> ended = new ConcurrentLinkedQueue<>();

  private final ServerSocket listener =
      new ServerSocket(0, 1_000, InetAddress.getLoopbackAddress());

  CountingService() throws IOException {
    Thread.ofVirtual().start(this::serve);
  }

  String address() {
    return "127.0.0.1:" + listener.getLocalPort();
  }

  private void serve() {
    try {
      while (true) {
        Socket connection = listener.accept();
        Thread.ofVirtual().start(() -> answer(connection));
      }
    } catch (IOException e) {
      // Closed.
    }
  }

  private void answer(Socket connection) {
    long count = 0;
    try (connection) {
      byte[] part = new byte[8_192];
      for (int read; (read = connection.getInputStream().read(part)) >= 0; count += read) {
        connection.getOutputStream().write(new byte[2 * read]);
      }
      ended.add(connection.getPort() + ":" + count);
    } catch (IOException e) {
      ended.add(connection.getPort() + ":reset");
    }
  }

  static Socket connect(InetSocketAddress broker) throws IOException {
    Socket caller = new Socket(broker.getAddress(), broker.getPort());
    caller.setSoTimeout(TIMEOUT_MS);
    return caller;
  }

  /// Whether the service answers these bytes, or the connection has ended. A timeout is thrown.
  static boolean answers(Socket caller, int bytes) {
    try {
      caller.getOutputStream().write(new byte[bytes]);
      return caller.getInputStream().readNBytes(2 * bytes).length == 2 * bytes;
    } catch (SocketException _) {
      return false;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public void close() throws IOException {
    listener.close();
  }
}
