package org.beaconrelay.identity.list;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Named entries in a secret store, which can be replaced if nobody else has changed them.
///
/// A read shows what this object has written. It can lack the writes of others, because a standby
/// of the store may answer from its own copy. The default methods suit a store without standbys.
///
/// **Thread:** any; blocks for a limited time.
public interface VersionedEntries {
  Set<String> ALL_RIGHTS = Set.of("create", "read", "update");

  /// @param version grows with each write, from 1
  record Entry(Map<String, String> fields, long version) {
    /// Hides the fields, which can have a key.
    @Override
    public String toString() {
      return "Entry[version " + version + "]";
    }
  }

  /// @param entry null if there is none, or it was deleted
  /// @param isLatest whether the store guarantees that the copy has all writes from before the read
  record Copy(@Nullable Entry entry, boolean isLatest) {}

  /// @return null if there is none, or it was deleted
  @Nullable Entry read(String name) throws IOException;

  /// Like [#read(String)], but prefers a node that has all writes.
  default Copy readLatest(String name) throws IOException {
    return new Copy(read(name), true);
  }

  /// Proves that a copy is the latest, by writing it again as the next version. A write with a
  /// wrong version would not do as the test, because a standby compares with its own copy.
  ///
  /// @return false if it is not the latest
  default boolean confirm(String name, Entry copy) throws IOException {
    return write(name, copy.fields(), copy.version());
  }

  /// @return null if the store does not keep this version
  @Nullable Entry read(String name, long version) throws IOException;

  /// The rights of this client on each entry: `create`, `read` and `update`. It writes nothing.
  default Map<String, Set<String>> rightsOn(List<String> names) throws IOException {
    return names.stream().collect(Collectors.toMap(name -> name, _ -> ALL_RIGHTS));
  }

  /// @param version the one to replace; 0 if the entry must never have existed
  /// @return false if the entry has another version
  /// @throws IOException if it is not known whether the entry was written
  boolean write(String name, Map<String, String> fields, long version) throws IOException;
}
