package org.beaconrelay.app.log;

import java.io.IOException;

/// The output of a log.
///
/// **Thread:** one at a time; it may block. It stays usable after an exception: the next call opens
/// the output again.
interface LineTarget extends AutoCloseable {
  /// Returns the start of the time span that contains a time. Lines of different spans must be
  /// written separately. Times are in milliseconds since 1970.
  long startOfSpan(long ms);

  /// Writes lines of links that were closed in the span that starts at `spanStartMs`.
  ///
  /// @param lines at most [LogWriter#BATCH_BYTES]
  void write(long spanStartMs, byte[] lines) throws IOException;

  /// Rotates files and removes old ones, if it is time.
  ///
  /// @return when to call it again, in milliseconds since 1970
  long maintain() throws IOException;

  /// The free space of its disk, as far as it is known. Any thread; does not block.
  default long freeBytes() {
    return Long.MAX_VALUE;
  }

  @Override
  void close() throws IOException;
}
