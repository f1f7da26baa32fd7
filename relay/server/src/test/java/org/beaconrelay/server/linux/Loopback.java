package org.beaconrelay.server.linux;

import static java.util.concurrent.TimeUnit.SECONDS;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.net.StandardProtocolFamily;
import java.net.StandardSocketOptions;
import java.nio.channels.SocketChannel;
import java.util.ArrayList;
import java.util.List;

/// TCP connections on loopback. One end is a channel, like an endpoint's; the other is a
/// descriptor, like the relay's.
///
/// **Owns:** both ends of every connection.
public final class Loopback implements AutoCloseable {
  /// @param endpoint non-blocking, with TCP_NODELAY
  public record Connection(SocketChannel endpoint, int fd) {}

  /// Linux doubles it, which gives its usual initial size.
  public static final int RECEIVE_BUFFER_BYTES = 64 << 10;

  private static final int IPPROTO_TCP = 6;
  private static final int TCP_CONGESTION = 13;

  private final Syscalls syscalls = new Syscalls();
  private final TcpSockets socket = new TcpSockets();
  private final List<Connection> connections = new ArrayList<>();
  private final int listenFd;

  public Loopback() {
    listenFd =
        socket.listen(
            new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
            new TcpSockets.TcpOptions(30, 10, 3, 0));
    if (listenFd < 0) {
      throw new AssertionError("cannot listen: " + Errno.text(-listenFd));
    }
    useReno(listenFd);
  }

  /// Opens a connection.
  public Connection connect() {
    try {
      // In one call: in a fuzz target, Jazzer reports SocketChannel.connect as a forged request.
      return adopt(SocketChannel.open(socket.address(listenFd)));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private Connection adopt(SocketChannel endpoint) throws IOException {
    endpoint.setOption(StandardSocketOptions.TCP_NODELAY, true);
    endpoint.configureBlocking(false);
    Connection connection = new Connection(endpoint, accept());
    connections.add(connection);
    return connection;
  }

  /// Opens a connection that delivers within a write what the receiver has room for. The receive
  /// buffer of its endpoint never grows.
  public Connection connectPredictably() {
    try {
      SocketChannel endpoint = SocketChannel.open(StandardProtocolFamily.INET);
      endpoint.setOption(StandardSocketOptions.SO_RCVBUF, RECEIVE_BUFFER_BYTES);
      endpoint.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
      useReno(descriptorOf(endpoint));
      endpoint.connect(socket.address(listenFd));
      return adopt(endpoint);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /// The host's default may be BBR, which sends from a timer after the write has returned. Linux
  /// always has Reno, and allows it to every user.
  private static void useReno(int fd) {
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment name = arena.allocateFrom("reno");
      TestLibc.succeeded(
          "setsockopt",
          new Libc().setsockopt(fd, IPPROTO_TCP, TCP_CONGESTION, name, (int) name.byteSize()));
    }
  }

  private int descriptorOf(SocketChannel bound) throws IOException {
    SocketAddress address = bound.getLocalAddress();
    return ReceiveBuffers.openSockets().stream()
        .filter(fd -> isBoundTo(fd, address))
        .findAny()
        .orElseThrow();
  }

  private boolean isBoundTo(int fd, SocketAddress address) {
    try {
      return syscalls.localAddress(fd).unpack().equals(address);
    } catch (IllegalStateException _) {
      return false; // it was closed since the listing
    }
  }

  private int accept() {
    long startNs = System.nanoTime();
    int fd = socket.accept(listenFd);
    while (fd < 0) {
      if (fd != -Errno.EAGAIN || System.nanoTime() - startNs > SECONDS.toNanos(60)) {
        throw new AssertionError("cannot accept: " + Errno.text(-fd));
      }
      Thread.onSpinWait();
      fd = socket.accept(listenFd);
    }
    return fd;
  }

  /// Closes a connection with a reset.
  public static void reset(SocketChannel endpoint) {
    try {
      endpoint.setOption(StandardSocketOptions.SO_LINGER, 0);
      endpoint.close();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public void close() {
    for (Connection connection : connections) {
      syscalls.close(connection.fd());
      try {
        connection.endpoint().close();
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
    syscalls.close(listenFd);
  }
}
