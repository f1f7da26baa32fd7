package org.beaconrelay.app.log;

import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/// Queue of records from event loops to the writer thread.
///
/// **Thread:** [#offer] any, lock-free, so that a loop never waits. The rest, including the
/// constructor, only the writer.
final class RecordQueue<R> {
  private final ConcurrentLinkedQueue<R> records = new ConcurrentLinkedQueue<>();
  private final AtomicInteger held = new AtomicInteger();
  private final int capacity;
  private volatile @Nullable Thread parked;

  RecordQueue(int capacity) {
    this.capacity = capacity;
  }

  /// Appends a record.
  ///
  /// @return false if the queue is full
  boolean offer(R record) {
    if (held.incrementAndGet() > capacity) {
      held.decrementAndGet();
      return false;
    }
    records.add(record);
    Thread writer = parked;
    if (writer != null) {
      LockSupport.unpark(writer);
    }
    return true;
  }

  /// Returns the first record without removing it; null if the queue is empty.
  @Nullable R peek() {
    return records.peek();
  }

  /// Removes the first record. It still counts as held until it is released.
  void remove() {
    records.remove();
  }

  /// Frees the space of records that were written or dropped.
  void release(int count) {
    held.addAndGet(-count);
  }

  /// Number of records that were offered and not released yet. Any thread.
  int held() {
    return held.get();
  }

  /// Waits until there is a record, the thread is unparked, or the timeout is over.
  void await(long timeoutMs) {
    parked = Thread.currentThread();
    if (records.isEmpty()) {
      LockSupport.parkNanos(this, timeoutMs * 1_000_000);
    }
    parked = null;
  }
}
