package org.beaconrelay.app.admin.http;

import java.io.Closeable;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.StandardSocketOptions;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Semaphore;
import java.util.function.Function;
import org.beaconrelay.base.threads.Failures;
import org.jspecify.annotations.Nullable;

/// HTTP server of the admin port. It binds when it is opened and accepts connections once it is
/// started. So a relay reports a port that is in use before it accepts links, and loads the page
/// classes after it is ready.
///
/// At most [#MAX_CONNECTIONS] are open at once. When the last slot is taken, the oldest connection
/// is closed, preferably one that has not sent its request yet. So clients that hold connections
/// open cannot block a health probe.
///
/// **Thread:** any. One thread, `beacon-admin`, accepts; each connection has another. **Owns:** the
/// listening socket and the connections.
public final class AdminPort implements Closeable {
  /// Each uses a file descriptor of the reserve that links cannot use.
  public static final int MAX_CONNECTIONS = 32;

  private static final int RETRY_MS = 100;

  private final ServerSocket listener;
  private final ConcurrentLinkedQueue<AdminConnection> open = new ConcurrentLinkedQueue<>();
  private final Semaphore slots = new Semaphore(MAX_CONNECTIONS);

  private volatile @Nullable Function<AdminRequest, Response> pages;

  private AdminPort(ServerSocket listener) {
    this.listener = listener;
  }

  public static AdminPort open(InetSocketAddress address, boolean isShared) throws IOException {
    ServerSocket listener = new ServerSocket();
    try {
      listener.setOption(StandardSocketOptions.SO_REUSEPORT, isShared);
      listener.bind(address);
      return new AdminPort(listener);
    } catch (IOException e) {
      listener.close();
      throw e;
    }
  }

  /// Fails if a shared port could not be opened. It does not listen, so it takes no connection.
  public static void tryShared(InetSocketAddress address) throws IOException {
    try (Socket trial = new Socket()) {
      trial.setReuseAddress(true);
      trial.setOption(StandardSocketOptions.SO_REUSEPORT, true);
      trial.bind(address);
    }
  }

  /// Whether another process of this user may listen at this port too.
  public void share(boolean isShared) throws IOException {
    listener.setOption(StandardSocketOptions.SO_REUSEPORT, isShared);
  }

  /// The bound address, with the real port if port 0 was requested.
  public InetSocketAddress address() {
    return (InetSocketAddress) listener.getLocalSocketAddress();
  }

  /// Starts it, or replaces its pages.
  ///
  /// @param next answer requests; several at once, and they may block
  public synchronized void start(Function<AdminRequest, Response> next) {
    boolean isFirst = pages == null;
    pages = next;
    if (isFirst) {
      Failures.startDaemon("beacon-admin", this::acceptAll);
    }
  }

  private void acceptAll() throws InterruptedException {
    while (!listener.isClosed()) {
      slots.acquire();
      accept();
    }
  }

  private void accept() throws InterruptedException {
    Socket socket;
    try {
      socket = listener.accept();
    } catch (IOException _) {
      slots.release();
      Thread.sleep(RETRY_MS); // such as "too many open files", which may pass
      return;
    }
    AdminConnection connection =
        new AdminConnection(
            socket,
            listener.getInetAddress().isLoopbackAddress(),
            Objects.requireNonNull(pages),
            AdminConnection.RESPONSE_TIMEOUT);
    open.add(connection);
    try {
      // The first virtual thread that waits for a socket creates the JDK's poller. Without a free
      // descriptor, that fails for good.
      Thread.ofPlatform().daemon().name("beacon-admin-connection").start(() -> run(connection));
    } catch (OutOfMemoryError noThread) {
      connection.close();
      release(connection);
      throw noThread;
    }
    if (slots.availablePermits() == 0) {
      closeOldest(connection);
    }
  }

  private void run(AdminConnection connection) {
    try {
      connection.run();
    } finally {
      release(connection);
    }
  }

  private void release(AdminConnection connection) {
    open.remove(connection);
    slots.release();
  }

  private void closeOldest(AdminConnection newest) {
    List<AdminConnection> others = open.stream().filter(other -> other != newest).toList();
    others.stream()
        .filter(AdminConnection::isReading)
        .findFirst()
        .or(() -> others.stream().findFirst())
        .ifPresent(AdminConnection::close);
  }

  /// Answers that the process is alive, but not ready.
  public void startWaiting(String why) {
    start(
        request ->
            request.path().equals("/livez") ? Response.text(200, "ok") : Response.text(503, why));
  }

  @Override
  public void close() throws IOException {
    listener.close();
    open.forEach(AdminConnection::close);
  }
}
