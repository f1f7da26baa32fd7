package org.beaconrelay.endpoint;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.OutputStream;
import java.net.Socket;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/// A sender that never stops by itself.
final class Flood {
  private static final long MAX_BYTES = 4 << 20;
  private static final long STOPPED_NS = TimeUnit.MILLISECONDS.toNanos(500);

  private Flood() {}

  /// Sends until the peer accepts no data for half a second, or the connection ends. Verifies that
  /// the tunnels buffer only a limited amount.
  static void assertIsBounded(TunnelRig rig, Socket socket, byte[] piece)
      throws InterruptedException {
    AtomicLong sent = new AtomicLong();
    Thread sender = Thread.ofVirtual().start(() -> send(socket, piece, sent));
    long before = -1;
    long sinceNs = System.nanoTime();
    while (sender.isAlive() && System.nanoTime() - sinceNs < STOPPED_NS) {
      assertThat(rig.usedBytes()).as("memory after %s bytes", sent).isLessThan(MAX_BYTES);
      if (sent.get() != before) {
        before = sent.get();
        sinceNs = System.nanoTime();
      }
      Thread.sleep(1);
    }
    // The loop measures nothing if the connection ends at once.
    assertThat(rig.usedBytes()).as("memory after %s bytes", sent).isLessThan(MAX_BYTES);
  }

  private static void send(Socket socket, byte[] piece, AtomicLong sent) {
    try {
      OutputStream out = socket.getOutputStream();
      while (true) {
        out.write(piece);
        sent.addAndGet(piece.length);
      }
    } catch (IOException e) {
      // The connection has ended.
    }
  }
}
