package org.beaconrelay.perf.load;

import java.io.Closeable;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.concurrent.atomic.AtomicInteger;
import org.beaconrelay.perf.fleet.TestService;

/// Stands for a chain: forwards callers to a test service, and can tamper with their bytes.
final class FaultyBroker implements Closeable {
  static final Fault NONE = (_, _, _) -> {};

  /// Gets bytes before they are forwarded.
  interface Fault {
    /// @param before the bytes of this connection and direction that came earlier
    void apply(byte[] bytes, int length, long before) throws IOException, InterruptedException;
  }

  final AtomicInteger connections = new AtomicInteger();

  private final InetAddress loopback = InetAddress.getLoopbackAddress();
  private final TestService service = TestService.start(new InetSocketAddress(loopback, 0));
  private final ServerSocket listener = new ServerSocket(0, 1_000, loopback);
  private final Fault up;
  private final Fault down;

  FaultyBroker(Fault up, Fault down) throws IOException {
    this.up = up;
    this.down = down;
    Thread.ofVirtual().start(this::accept);
  }

  /// Changes one bit of each connection that carries so much.
  static Fault flipAt(long position) {
    return (bytes, length, before) -> {
      if (position >= before && position < before + length) {
        bytes[(int) (position - before)] ^= 1;
      }
    };
  }

  String option() {
    return "--broker=127.0.0.1:" + listener.getLocalPort();
  }

  private void accept() {
    try {
      while (true) {
        Socket caller = listener.accept();
        connections.incrementAndGet();
        Thread.ofVirtual().start(() -> forward(caller));
      }
    } catch (IOException _) {
      // It is closed.
    }
  }

  private void forward(Socket caller) {
    try (caller;
        Socket behind = new Socket(loopback, service.port())) {
      Thread.ofVirtual().start(() -> copy(caller, behind, up));
      copy(behind, caller, down);
    } catch (IOException _) {
      // The caller notices.
    }
  }

  private static void copy(Socket from, Socket to, Fault fault) {
    byte[] bytes = new byte[4_096];
    try {
      long before = 0;
      for (int length; (length = from.getInputStream().read(bytes)) >= 0; before += length) {
        fault.apply(bytes, length, before);
        to.getOutputStream().write(bytes, 0, length);
      }
      to.shutdownOutput();
    } catch (IOException | InterruptedException _) {
      // The caller notices.
    }
  }

  @Override
  public void close() throws IOException {
    listener.close();
    service.close();
  }
}
