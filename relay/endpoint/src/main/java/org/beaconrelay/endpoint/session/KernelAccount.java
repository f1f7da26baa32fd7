package org.beaconrelay.endpoint.session;

import java.util.concurrent.atomic.AtomicLong;

/// What the kernel's receive buffers for the connections of one peer take of their pool.
///
/// **Thread:** any.
public final class KernelAccount {
  private final MemoryBudget process;
  private final AtomicLong bytes = new AtomicLong();

  KernelAccount(MemoryBudget process) {
    this.process = process;
  }

  long bytes() {
    return bytes.get();
  }

  /// @param changeBytes negative if buffers have shrunk or are closed
  public void hold(long changeBytes) {
    bytes.addAndGet(changeBytes);
    process.kernelBytes.addAndGet(changeBytes);
  }

  /// By how much they may still grow. A peer leaves a quarter of the pool to the others.
  public long freeBytes() {
    return Math.min(process.freeBytes(process.kernelBytes.get()), poolBytes() / 4 * 3 - bytes());
  }

  public long poolBytes() {
    return process.poolBytes;
  }

  /// Whether all peers together hold more than the pool divided by this.
  public boolean isPoolAbove(int divisor) {
    return process.kernelBytes.get() > poolBytes() / divisor;
  }
}
