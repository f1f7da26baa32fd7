package org.beaconrelay.machines.session;

import java.util.concurrent.atomic.AtomicLong;

/// The memory account for the kernel's socket buffers of one peer's connections. It counts their
/// sizes in the [MemoryBudget], however empty they are. So it only stops buffers from growing, and
/// never refuses or resets a connection.
///
/// **Thread:** any.
public final class KernelAccount {
  private final MemoryBudget process;
  private final AtomicLong bytes = new AtomicLong();

  /// The part of `bytes` in receive buffers whose senders have a short round trip.
  private final AtomicLong nearBytes = new AtomicLong();

  KernelAccount(MemoryBudget process) {
    this.process = process;
  }

  /// @param changeBytes negative if buffers have shrunk or are closed
  public void hold(long changeBytes) {
    bytes.addAndGet(changeBytes);
    process.kernelBytes.addAndGet(changeBytes);
  }

  /// The same for a long send queue.
  public void holdUnsent(long changeBytes) {
    hold(changeBytes);
    process.unsentBytes.addAndGet(changeBytes);
  }

  /// Changes how many of the counted bytes belong to near senders.
  public void countNear(long changeBytes) {
    nearBytes.addAndGet(changeBytes);
  }

  /// By how much the buffers of near senders may still grow. They get half of the pool, because far
  /// senders lose much more by a small buffer.
  public long freeNearBytes() {
    return poolBytes() / 2 - nearBytes.get();
  }

  /// By how much all buffers may still grow.
  public long freeBytes() {
    return Math.min(process.freeBytes(process.kernelBytes.get()), peerBytes() - bytes.get());
  }

  /// The most that one buffer may keep after a sudden growth. The fraction shrinks with the free
  /// memory: all of 36 MiB, half of 18 MiB, or a sixth of 6 MiB.
  ///
  /// @param ownBytes the size with which that buffer counts now
  public long shareBytes(long ownBytes) {
    double leftBytes = Math.max(0, freeBytes() + ownBytes);
    return (long) (leftBytes * leftBytes / peerBytes());
  }

  /// A peer leaves a quarter of the pool to the others.
  private long peerBytes() {
    return poolBytes() / 4 * 3;
  }

  public long poolBytes() {
    return process.poolBytes;
  }

  /// Whether all peers together hold more than the pool divided by this.
  public boolean isPoolAbove(int divisor) {
    return process.kernelBytes.get() > poolBytes() / divisor;
  }
}
