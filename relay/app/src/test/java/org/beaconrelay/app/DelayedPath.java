package org.beaconrelay.app;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/// A TCP forwarder that holds everything back for some time, in both directions.
///
/// **Owns:** its listener. A forwarded connection ends with either of its ends.
final class DelayedPath implements AutoCloseable {
  private record Piece(long dueNs, ByteBuffer bytes) {}

  private final ServerSocketChannel listener =
      ServerSocketChannel.open().bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
  private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
  private final Duration delay;

  DelayedPath(InetSocketAddress target, Duration delay) throws IOException {
    this.delay = delay;
    threads.submit(
        () -> {
          while (true) { // until the listener is closed
            SocketChannel near = listener.accept();
            SocketChannel far = SocketChannel.open(target);
            forward(near, far);
            forward(far, near);
          }
        });
  }

  int port() {
    return listener.socket().getLocalPort();
  }

  private void forward(SocketChannel from, SocketChannel to) throws IOException {
    to.socket().setTcpNoDelay(true);
    BlockingQueue<Piece> underWay = new LinkedBlockingQueue<>();
    threads.submit(
        () -> {
          try {
            ByteBuffer buffer = ByteBuffer.allocateDirect(1 << 18);
            while (from.read(buffer.clear()) > 0) {
              underWay.add(
                  new Piece(
                      System.nanoTime() + delay.toNanos(),
                      ByteBuffer.allocate(buffer.position()).put(buffer.flip()).flip()));
            }
            return true;
          } finally {
            underWay.add(new Piece(0, ByteBuffer.allocate(0)));
          }
        });
    threads.submit(
        () -> {
          try (to) {
            for (Piece next = underWay.take();
                next.bytes().hasRemaining();
                next = underWay.take()) {
              TimeUnit.NANOSECONDS.sleep(next.dueNs() - System.nanoTime());
              while (next.bytes().hasRemaining()) {
                to.write(next.bytes());
              }
            }
            return true;
          }
        });
  }

  @Override
  public void close() throws IOException {
    listener.close();
    threads.shutdownNow();
  }
}
