package org.beaconrelay.endpoint.session;

/// The window of `beacon-tunnel/2`, whose limit never falls. A new window borrows nothing. It grows
/// by four times what the socket takes quickly, and otherwise shrinks.
///
/// **Thread:** that of its session.
final class PromisedWindow implements ReceiveWindow {
  /// How far a new connection may send before the peer has answered.
  static final int FIRST_BYTES = 1 << 14;

  /// Enough for 80 MB/s if the peer is 100 ms away.
  private static final int MAX_BYTES = 1 << 23;

  private static final int MAX_BASE_BYTES = 1 << 16;

  /// When the part for the first large windows is used up, a connection gets this fraction of the
  /// rest. So the hundredth one still gets a useful window.
  private static final int SMALL_WINDOW_DIVISOR = 96;

  private static final long QUICK_MS = 1_000;

  private final PeerBudget budget;
  private int bytes;
  private int borrowedBytes;
  private long limit;
  private long takenAtResize;
  private long resizedMs;

  PromisedWindow(PeerBudget budget, long firstOffset, long nowMs) {
    this.limit = firstOffset + FIRST_BYTES;
    this.takenAtResize = firstOffset;
    this.budget = budget;
    this.bytes = baseBytes(budget);
    this.resizedMs = nowMs;
  }

  /// The size of a window that borrows nothing.
  private static int baseBytes(PeerBudget budget) {
    long part = budget.process.limitBytes / 8 / Math.max(1, budget.process.connections());
    return budget.isTight()
        ? PeerBudget.TIGHT_WINDOW_BYTES
        : Math.clamp(part, FIRST_BYTES, MAX_BASE_BYTES);
  }

  @Override
  public boolean admits(long taken, long end) throws ProtocolException {
    if (end > limit) {
      throw new ProtocolException("the peer sent more than it was allowed to");
    }
    return true;
  }

  @Override
  public boolean canAdvance(long taken) {
    return taken + bytes > limit;
  }

  @Override
  public long advertise(long taken) {
    limit = Math.max(limit, taken + bytes);
    return limit;
  }

  /// Adapts the size after each quarter of the window.
  @Override
  public boolean resize(long taken, boolean keepsUp, long nowMs) {
    long progress = taken - takenAtResize;
    if (progress < bytes / 4) {
      return false;
    }
    int wanted = keepsUp ? (int) Math.min(bytes + 4 * progress, MAX_BYTES) : bytes;
    if (nowMs - resizedMs > QUICK_MS || budget.isTight()) {
      wanted = 0;
    }
    int base = baseBytes(budget);
    int promised = Math.clamp(limit - taken - base, 0, borrowedBytes);
    borrow(wanted - base, promised);
    bytes = base + borrowedBytes;
    takenAtResize = taken;
    resizedMs = nowMs;
    return canAdvance(taken);
  }

  /// Changes how much it has borrowed from the pool of the process.
  ///
  /// @param promisedBytes what it has to keep, because the peer may send it already
  private void borrow(int wantedBytes, int promisedBytes) {
    MemoryBudget process = budget.process;
    while (true) {
      long ofAll = process.borrowedBytes.get();
      long free = process.poolBytes - ofAll + borrowedBytes;
      long most = Math.max((free - process.poolBytes / 3 * 2) / 2, free / SMALL_WINDOW_DIVISOR);
      int granted = (int) Math.max(promisedBytes, Math.min(wantedBytes, most));
      if (process.borrowedBytes.compareAndSet(ofAll, ofAll + granted - borrowedBytes)) {
        borrowedBytes = granted;
        return;
      }
    }
  }

  @Override
  public void close() {
    if (borrowedBytes > 0) {
      borrow(0, 0);
    }
  }
}
