package org.beaconrelay.perf.fleet;

import java.io.Closeable;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.beaconrelay.perf.Progress;

/// The service behind a bridge that `load=chain` calls. It answers each [Transfer], and keeps
/// nothing beyond a connection.
///
/// **Owns:** the listener and the connections. **Thread:** any.
public final class TestService implements Closeable {
  /// A connection on which no byte has moved for so long is closed.
  public static final Duration IDLE_TIMEOUT = Duration.ofMinutes(10);

  private static final int BACKLOG = 4_096;
  private static final int SWEEP_MS = 500;
  private static final int ACCEPT_RETRY_MS = 1_000;

  /// @param connections further ones are closed at once
  /// @param firstHeader the time for the first valid header of a connection
  record Limits(int connections, Duration firstHeader, Duration idle) {
    static final Limits DEFAULT = new Limits(10_000, Duration.ofSeconds(30), IDLE_TIMEOUT);
  }

  private final ServerSocketChannel listener;
  private final Limits limits;
  private final Map<SocketChannel, AtomicLong> deadlinesNs = new ConcurrentHashMap<>();
  private final CountDownLatch closed = new CountDownLatch(1);
  private final Thread acceptor = Thread.ofVirtual().unstarted(this::accept);
  private boolean hasSaidFull; // by the acceptor

  private TestService(ServerSocketChannel listener, Limits limits) {
    this.listener = listener;
    this.limits = limits;
  }

  public static TestService start(InetSocketAddress address) throws IOException {
    return start(address, Limits.DEFAULT);
  }

  static TestService start(InetSocketAddress address, Limits limits) throws IOException {
    ServerSocketChannel listener = ServerSocketChannel.open();
    try {
      TestService service = new TestService(listener.bind(address, BACKLOG), limits);
      service.acceptor.start();
      Thread.ofVirtual().start(service::sweep);
      return service;
    } catch (IOException e) {
      listener.close();
      throw e;
    }
  }

  public int port() {
    return listener.socket().getLocalPort();
  }

  private void accept() {
    while (listener.isOpen()) {
      try {
        admit(listener.accept());
      } catch (IOException e) {
        if (listener.isOpen()) {
          Progress.say("The test service cannot accept a caller: " + e.getMessage());
          awaitClose(ACCEPT_RETRY_MS);
        }
      }
    }
  }

  private void admit(SocketChannel caller) throws IOException {
    if (deadlinesNs.size() >= limits.connections()) {
      caller.close();
      if (!hasSaidFull) {
        hasSaidFull = true;
        Progress.say(
            "The test service has %d connections, and closes further ones."
                .formatted(limits.connections()));
      }
      return;
    }
    AtomicLong deadlineNs = new AtomicLong(System.nanoTime() + limits.firstHeader().toNanos());
    deadlinesNs.put(caller, deadlineNs);
    Thread.ofVirtual().start(() -> serve(caller, deadlineNs));
  }

  private void serve(SocketChannel caller, AtomicLong deadlineNs) {
    long idleNs = limits.idle().toNanos();
    try (caller) {
      caller.setOption(StandardSocketOptions.TCP_NODELAY, true);
      Transfer.serve(caller, () -> deadlineNs.lazySet(System.nanoTime() + idleNs));
    } catch (IOException _) {
      // It has ended already.
    } finally {
      deadlinesNs.remove(caller);
    }
  }

  /// Closes the connections that are overdue, and all of them at the end.
  private void sweep() {
    for (boolean isEnding = false; !isEnding; ) {
      isEnding = awaitClose(SWEEP_MS);
      long nowNs = System.nanoTime();
      for (Map.Entry<SocketChannel, AtomicLong> each : deadlinesNs.entrySet()) {
        if (isEnding || each.getValue().get() - nowNs < 0) {
          try {
            each.getKey().close();
          } catch (IOException e) {
            Progress.say("The test service cannot close a connection: " + e.getMessage());
          }
        }
      }
    }
  }

  /// @return whether the service is closed
  private boolean awaitClose(int atMostMs) {
    try {
      return closed.await(atMostMs, TimeUnit.MILLISECONDS);
    } catch (InterruptedException e) {
      throw new AssertionError("nothing interrupts the threads of this service", e);
    }
  }

  /// Serves until another thread closes the service, or the process ends.
  public void join() throws InterruptedException {
    acceptor.join();
  }

  @Override
  public void close() throws IOException {
    listener.close();
    closed.countDown();
  }
}
