package org.beaconrelay.app.log;

import java.io.IOException;
import java.nio.file.Path;

/// Where the connection log is written.
public sealed interface Destination {
  /// Whether it is standard output, also by a name such as `/dev/stdout`.
  default boolean isStandardOutput() {
    try {
      return this instanceof StandardOutput
          || (this instanceof Stream(Path path)
              && LogFiles.key(path).equals(LogFiles.key(Path.of("/proc/self/fd/1"))));
    } catch (IOException _) {
      return false; // one of the two is gone
    }
  }

  /// Nothing is logged.
  record Off() implements Destination {}

  record StandardOutput() implements Destination {}

  /// A FIFO or a device. Another program reads the records, so the relay cannot remove them later.
  ///
  /// @param path absolute
  record Stream(Path path) implements Destination {}

  /// A file that the relay rotates.
  ///
  /// @param path absolute
  record Files(Path path) implements Destination {}
}
