package org.beaconrelay.endpoint.enrol;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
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

  /// The entries that were read, and those that were written with a `!` in front.
  final List<String> requests = new ArrayList<>();

  synchronized Entry entry(String name) {
    return Objects.requireNonNull(entries.get(name), name);
  }

  /// Writes without check-and-set, as an operator can.
  synchronized void replace(String name, Map<String, String> fields) {
    entries.put(name, new Entry(Map.copyOf(fields), entry(name).version() + 1));
  }

  @Override
  public synchronized @Nullable Entry read(String name) throws IOException {
    if (isSealed) {
      throw new IOException("sealed");
    }
    reads++;
    requests.add(name);
    return entries.get(name);
  }

  @Override
  public boolean write(String name, Map<String, String> fields, long version) throws IOException {
    assertDoesNotThrow(takeBeforeWrite()); // without the lock, because it may use other threads
    return checkAndSet(name, fields, version);
  }

  private synchronized Executable takeBeforeWrite() {
    Executable other = beforeWrite;
    beforeWrite = () -> {};
    return other;
  }

  private synchronized boolean checkAndSet(String name, Map<String, String> fields, long version)
      throws IOException {
    if (isSealed || writesLeft-- <= 0) {
      throw new IOException("sealed");
    }
    if (version != (entries.containsKey(name) ? entries.get(name).version() : 0)) {
      return false;
    }
    writes++;
    requests.add("!" + name);
    entries.put(name, new Entry(Map.copyOf(fields), version + 1));
    if (lostAnswers-- > 0) {
      throw new IOException("no answer");
    }
    return true;
  }
}
