package org.beaconrelay.perf.load;

import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.beaconrelay.perf.pairs.PairSockets;

/// The messages of one pair, from broker to bridge. Each begins with the time when it was due,
/// which also identifies it.
///
/// **Thread:** one sends, one receives.
final class MessageStream {
  static final int MIN_BYTES = Long.BYTES;

  private final PairSockets pair;
  private final ByteBuffer sent;
  private final ByteBuffer received;
  private long lastReceivedNs = Long.MIN_VALUE;

  /// Switches both ends to non-blocking.
  MessageStream(PairSockets pair, int sizeBytes) throws IOException {
    this.pair = pair;
    this.sent = ByteBuffer.allocateDirect(sizeBytes).limit(0);
    this.received = ByteBuffer.allocateDirect(sizeBytes);
    pair.bridge().configureBlocking(false);
    pair.broker().configureBlocking(false);
  }

  /// @return false if the last message still does not fit into the send buffer
  boolean send(long dueNs) throws IOException {
    if (!sendRest()) {
      return false;
    }
    pair.broker().write(sent.clear().putLong(0, dueNs));
    return true;
  }

  /// @return whether nothing is left of the last message
  boolean sendRest() throws IOException {
    if (sent.hasRemaining()) {
      pair.broker().write(sent);
    }
    return !sent.hasRemaining();
  }

  /// Reads the available part of the next message.
  ///
  /// @return whether the message is complete; [#receivedDueNs] identifies it
  boolean receive() throws IOException {
    if (pair.bridge().read(received) < 0) {
      throw new EOFException("a pair was closed while messages were under way");
    }
    if (received.hasRemaining()) {
      return false;
    }
    long dueNs = received.clear().getLong(0);
    if (lastReceivedNs != Long.MIN_VALUE && dueNs - lastReceivedNs <= 0) {
      throw new IOException("a message arrived out of order");
    }
    lastReceivedNs = dueNs;
    return true;
  }

  long receivedDueNs() {
    return lastReceivedNs;
  }
}
