package org.beaconrelay.endpoint.enrol;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.function.Executable;

/// A secret store in memory, with faults.
final class MemoryEntries implements VersionedEntries {
  final Map<String, Entry> entries = new HashMap<>();
  volatile boolean isSealed;
  volatile int reads;
  volatile int writes;

  /// So many writes happen, but get no answer.
  int lostAnswers;

  /// The store fails after so many further writes.
  int writesLeft = Integer.MAX_VALUE;

  /// Runs once, between a read and the next write.
  Executable beforeWrite = () -> {};

  @Override
  public synchronized @Nullable Entry read(String name) throws IOException {
    if (isSealed) {
      throw new IOException("sealed");
    }
    reads++;
    return entries.get(name);
  }

  @Override
  public synchronized boolean write(String name, Map<String, String> fields, long version)
      throws IOException {
    Executable other = beforeWrite;
    beforeWrite = () -> {};
    assertDoesNotThrow(other);
    if (isSealed || writesLeft-- <= 0) {
      throw new IOException("sealed");
    }
    if (version != (entries.containsKey(name) ? entries.get(name).version() : 0)) {
      return false;
    }
    writes++;
    entries.put(name, new Entry(Map.copyOf(fields), version + 1));
    if (lostAnswers-- > 0) {
      throw new IOException("no answer");
    }
    return true;
  }
}
