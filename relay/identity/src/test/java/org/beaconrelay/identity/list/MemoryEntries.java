package org.beaconrelay.identity.list;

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
public final class MemoryEntries implements VersionedEntries {
  public final Map<String, Entry> entries = new HashMap<>();

  /// The versions that were replaced, by name and version.
  final Map<String, Entry> history = new HashMap<>();

  volatile boolean isSealed;

  /// Whether it never vouches for a read.
  public volatile boolean isStandby;

  volatile int reads;
  public volatile int writes;

  /// So many writes happen, but get no answer.
  int lostAnswers;

  /// The store fails after so many further writes.
  int writesLeft = Integer.MAX_VALUE;

  /// Runs once, between a read and the next write.
  volatile Executable beforeWrite = () -> {};

  /// The entries that were read, and those that were written with a `!` in front.
  public final List<String> requests = new ArrayList<>();

  public synchronized Entry entry(String name) {
    return Objects.requireNonNull(entries.get(name), name);
  }

  /// Writes without check-and-set, as an operator can.
  public synchronized void replace(String name, Map<String, String> fields) {
    put(name, new Entry(Map.copyOf(fields), entry(name).version() + 1));
  }

  private void put(String name, Entry entry) {
    Entry before = entries.put(name, entry);
    if (before != null) {
      history.put(name + "@" + before.version(), before);
    }
  }

  @Override
  public synchronized @Nullable Entry read(String name, long version) {
    requests.add(name + "@" + version);
    return history.get(name + "@" + version);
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
  public Copy readLatest(String name) throws IOException {
    return new Copy(read(name), !isStandby);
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
    put(name, new Entry(Map.copyOf(fields), version + 1));
    if (lostAnswers-- > 0) {
      throw new IOException("no answer");
    }
    return true;
  }
}
