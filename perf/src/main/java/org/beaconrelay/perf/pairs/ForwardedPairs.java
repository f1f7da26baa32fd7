package org.beaconrelay.perf.pairs;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.util.function.Consumer;

/// Pairs through a relay that forwards, such as HAProxy: the broker dials the relay, and the relay
/// dials the bridge.
///
/// **Owns:** the listener of the bridges.
public record ForwardedPairs(ServerSocketChannel bridges, InetSocketAddress relay)
    implements PairSource {
  /// As long as a broker lets a caller wait. A connection that came later would be taken for the
  /// next pair's.
  private static final int ACCEPT_TIMEOUT_MS = 30_000;

  /// Pairs through a relay that will forward to [#bridgePort].
  public static ForwardedPairs through(InetSocketAddress relay) throws IOException {
    return new ForwardedPairs(listen(InetAddress.getLoopbackAddress()), relay);
  }

  /// Pairs without a relay: the broker dials the bridge.
  public static ForwardedPairs direct() throws IOException {
    return direct(InetAddress.getLoopbackAddress(), InetAddress.getLoopbackAddress());
  }

  /// The same through an address that leads back to this host.
  public static ForwardedPairs direct(InetAddress own, InetAddress dialled) throws IOException {
    ServerSocketChannel bridges = listen(own);
    return new ForwardedPairs(
        bridges, new InetSocketAddress(dialled, bridges.socket().getLocalPort()));
  }

  private static ServerSocketChannel listen(InetAddress address) throws IOException {
    return ServerSocketChannel.open().bind(new InetSocketAddress(address, 0));
  }

  /// The port of the bridges, which the relay must forward to.
  public int bridgePort() {
    return bridges.socket().getLocalPort();
  }

  @Override
  public Pending prepare() {
    return this::dial;
  }

  /// One at a time, because only their order shows which connections belong together.
  private synchronized PairSockets dial() throws IOException {
    SocketChannel broker = connect();
    try {
      return new PairSockets(accept(), broker, 0);
    } catch (IOException e) {
      broker.close();
      throw e;
    }
  }

  private SocketChannel connect() throws IOException {
    SocketChannel broker = SocketChannel.open();
    try {
      broker.setOption(StandardSocketOptions.TCP_NODELAY, true);
      broker.connect(relay);
      return broker;
    } catch (IOException e) {
      broker.close();
      throw e;
    }
  }

  private SocketChannel accept() throws IOException {
    // The channel itself has no timeout.
    bridges.socket().setSoTimeout(ACCEPT_TIMEOUT_MS);
    SocketChannel bridge = bridges.socket().accept().getChannel();
    return bridge.setOption(StandardSocketOptions.TCP_NODELAY, true);
  }

  /// Several at a time: the service treats all callers alike, so their order does not matter.
  @Override
  public SocketChannel call(Consumer<SocketChannel> service) throws IOException {
    SocketChannel caller = connect();
    Thread.ofVirtual()
        .start(
            () -> {
              try {
                service.accept(accept());
              } catch (IOException _) {
                // The caller notices that nobody answers.
              }
            });
    return caller;
  }

  @Override
  public void close() throws IOException {
    bridges.close();
  }
}
