package org.beaconrelay.endpoint.net;

import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import org.beaconrelay.base.threads.Waits;
import org.beaconrelay.machines.Socket;

/// A set of open sockets. A socket leaves it when it closes.
///
/// **Thread:** any.
public final class OpenSockets {
  private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(1);

  private final Set<Socket> open = ConcurrentHashMap.newKeySet();

  public void add(Socket socket) {
    open.add(socket);
    socket.whenClosed(() -> open.remove(socket));
  }

  public int size() {
    return open.size();
  }

  public boolean isEmpty() {
    return open.isEmpty();
  }

  /// See [#reset(List)].
  public void resetAll() {
    reset(List.copyOf(open));
  }

  /// Resets sockets, and waits until that is done.
  public static void reset(List<Socket> sockets) {
    sockets.forEach(socket -> socket.execute(socket::reset));
    await(sockets);
  }

  /// Waits until sockets that are closing have sent their last bytes. A socket that takes longer is
  /// reset.
  public static void awaitClosed(List<Socket> sockets) {
    await(sockets);
    reset(sockets);
  }

  private static void await(List<Socket> sockets) {
    CountDownLatch left = new CountDownLatch(sockets.size());
    sockets.forEach(socket -> socket.whenClosed(left::countDown));
    Waits.uninterruptibly(left, CLOSE_TIMEOUT);
  }
}
