package org.beaconrelay.perf.fleet;

import java.io.Closeable;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.beaconrelay.perf.Progress;
import org.beaconrelay.perf.pairs.PairSockets;

/// The service behind a bridge, and its callers. The bridge also connects by itself, to see whether
/// the service is there, so not each connection has a caller.
///
/// **Owns:** the listener. **Thread:** any, but either only [#call] or only [#open] at a time.
final class FleetService implements Closeable {
  private static final int BACKLOG = 1_024;

  /// Longer than a broker lets a caller wait.
  private static final int TIMEOUT_S = 35;

  private final ServerSocketChannel listener;
  private final BlockingQueue<SocketChannel> greeted = new LinkedBlockingQueue<>();
  private volatile Consumer<SocketChannel> handler = this::awaitGreeting;

  FleetService() throws IOException {
    listener =
        ServerSocketChannel.open()
            .bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), BACKLOG);
    Thread.ofVirtual().start(this::accept);
  }

  int port() {
    return listener.socket().getLocalPort();
  }

  private void accept() {
    try {
      while (true) {
        SocketChannel accepted = listener.accept();
        accepted.setOption(StandardSocketOptions.TCP_NODELAY, true);
        Thread.ofVirtual().start(() -> handler.accept(accepted));
      }
    } catch (IOException e) {
      if (listener.isOpen()) {
        Progress.say("The service accepts no more: " + e.getMessage());
      }
    }
  }

  private void awaitGreeting(SocketChannel accepted) {
    try {
      if (accepted.read(ByteBuffer.allocate(1)) > 0) {
        greeted.add(accepted);
      } else {
        accepted.close();
      }
    } catch (IOException _) {
      // The failure has closed it. If it had a caller, that one waits in vain and says so.
    }
  }

  /// @param answering gets this caller's connection, or that of one like it
  SocketChannel call(InetSocketAddress broker, Consumer<SocketChannel> answering)
      throws IOException {
    handler = answering;
    return SocketChannel.open(broker).setOption(StandardSocketOptions.TCP_NODELAY, true);
  }

  /// One at a time, because only their order shows which connections belong together.
  synchronized PairSockets open(InetSocketAddress broker) throws IOException {
    SocketChannel caller = call(broker, this::awaitGreeting);
    try {
      caller.write(ByteBuffer.allocate(1));
      SocketChannel accepted = greeted.poll(TIMEOUT_S, TimeUnit.SECONDS);
      if (accepted == null) {
        throw new IOException("a caller has not reached the service");
      }
      return new PairSockets(accepted, caller, 0);
    } catch (IOException e) {
      caller.close();
      throw e;
    } catch (InterruptedException _) {
      caller.close();
      Thread.currentThread().interrupt();
      throw new InterruptedIOException();
    }
  }

  @Override
  public void close() throws IOException {
    listener.close();
  }
}
