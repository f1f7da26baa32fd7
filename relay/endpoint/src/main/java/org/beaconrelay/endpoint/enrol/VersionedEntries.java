package org.beaconrelay.endpoint.enrol;

import java.io.IOException;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Named entries in a secret store, which can be replaced if nobody else has changed them.
///
/// **Thread:** any; blocks for a limited time.
public interface VersionedEntries {
  /// @param version grows with each write, from 1
  record Entry(Map<String, String> fields, long version) {
    /// Hides the fields, which can have a key.
    @Override
    public String toString() {
      return "Entry[version " + version + "]";
    }
  }

  /// The store works, but refuses this process or this request.
  final class RefusedException extends IOException {
    private static final long serialVersionUID = 1L;

    public RefusedException(String message) {
      super(message);
    }
  }

  /// @return null if there is none, or it was deleted
  @Nullable Entry read(String name) throws IOException;

  /// @return null if the store does not keep this version
  @Nullable Entry read(String name, long version) throws IOException;

  /// @param version the one to replace; 0 if the entry must never have existed
  /// @return false if the entry has another version
  /// @throws IOException if it is not known whether the entry was written
  boolean write(String name, Map<String, String> fields, long version) throws IOException;
}
