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
    this.bytes = budget.baseWindowBytes();
    this.resizedMs = nowMs;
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
    int base = budget.baseWindowBytes();
    int promised = Math.clamp(limit - taken - base, 0, borrowedBytes);
    borrowedBytes = budget.process.borrow(borrowedBytes, wanted - base, promised);
    bytes = base + borrowedBytes;
    takenAtResize = taken;
    resizedMs = nowMs;
    return canAdvance(taken);
  }

  @Override
  public void close() {
    if (borrowedBytes > 0) {
      borrowedBytes = budget.process.borrow(borrowedBytes, 0, 0);
    }
  }
}
