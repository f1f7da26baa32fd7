package org.beaconrelay.perf.pairs;

import java.io.Closeable;
import java.io.IOException;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.function.Consumer;

/// Opens pairs through one relay. Calls block.
///
/// **Thread:** any.
public interface PairSource extends Closeable {
  /// A pair whose bridge waits for its broker.
  ///
  /// **Owns:** the broker's connection, which the pair then uses.
  interface Pending extends Closeable {
    /// Connects the broker to the bridge, and returns when both ends can send.
    PairSockets join() throws IOException;

    @Override
    default void close() throws IOException {}
  }

  /// The shortest round trip to the relay so far; zero if that is not known.
  default Duration roundTrip() {
    return Duration.ZERO;
  }

  /// Opens the connections that exist before the broker asks for the bridge.
  Pending prepare() throws IOException;

  default PairSockets open() throws IOException {
    Pending pending = prepare();
    try {
      return pending.join();
    } catch (IOException e) {
      pending.close();
      throw e;
    }
  }

  /// Connects a caller to a service. The caller can send before the service has accepted.
  ///
  /// @param service receives its end of the connection, on a new thread
  default SocketChannel call(Consumer<SocketChannel> service) throws IOException {
    PairSockets pair = open();
    Thread.ofVirtual().start(() -> service.accept(pair.bridge()));
    return pair.broker();
  }

  /// Opens a link that keeps waiting. Closing it sends a reset.
  ///
  /// @throws IOException if this relay has no waiting links
  default SocketChannel openWaiting() throws IOException {
    throw new IOException("only a Beacon relay has waiting links");
  }
}
