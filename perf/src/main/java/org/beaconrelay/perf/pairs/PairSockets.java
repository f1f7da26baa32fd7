package org.beaconrelay.perf.pairs;

import java.io.Closeable;
import java.io.IOException;
import java.net.StandardSocketOptions;
import java.nio.channels.SocketChannel;

/// The generator's two ends of a pair. Bytes written into one come out of the other.
///
/// **Owns:** both.
///
/// @param id the pair_id of a Beacon relay, else 0
public record PairSockets(SocketChannel bridge, SocketChannel broker, long id)
    implements Closeable {
  @Override
  public void close() throws IOException {
    try (bridge) {
      broker.close();
    }
  }

  /// Makes [#close] send a reset instead of a FIN, so that no port of this host stays in TIME_WAIT.
  public void resetOnClose() throws IOException {
    bridge.setOption(StandardSocketOptions.SO_LINGER, 0);
    broker.setOption(StandardSocketOptions.SO_LINGER, 0);
  }
}
