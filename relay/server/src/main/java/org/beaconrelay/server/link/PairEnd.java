package org.beaconrelay.server.link;

import org.beaconrelay.server.splice.SpliceEnd;

/// One end of a [Pair]: a socket whose bytes go to the other end.
///
/// **Thread:** shard-confined.
public interface PairEnd extends SpliceEnd {
  /// Starts to watch the socket.
  void startWatching();

  /// Leaves its shard, and stops watching the socket.
  void leave();

  /// Comes to another shard. Call it on that one's thread.
  void join(LinkTools shard);

  /// Closes the socket. Bytes that were sent before are still delivered.
  void close(CloseReason reason);

  /// Closes the socket with a reset.
  void reset(CloseReason reason);
}
