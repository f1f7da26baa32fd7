package org.beaconrelay.endpoint.session;

/// How far the peer of a connection may send beyond what the socket has taken. A new window borrows
/// nothing. It grows by four times what the socket takes quickly, and otherwise shrinks.
///
/// **Thread:** that of its session.
final class ReceiveWindow {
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

  ReceiveWindow(PeerBudget budget, long firstOffset, long nowMs) {
    this.limit = firstOffset + FIRST_BYTES;
    this.takenAtResize = firstOffset;
    this.budget = budget;
    this.bytes = budget.baseWindowBytes();
    this.resizedMs = nowMs;
  }

  /// The limit that the peer was sent last.
  long limit() {
    return limit;
  }

  boolean canAdvance(long taken) {
    return taken + bytes > limit;
  }

  /// Returns the limit for the peer, and records it as sent.
  long advertise(long taken) {
    limit = Math.max(limit, taken + bytes);
    return limit;
  }

  /// Adapts the size after each quarter of the window.
  ///
  /// @param keepsUp whether the socket has taken everything that has arrived
  /// @return whether the peer needs the new limit now
  boolean resize(long taken, boolean keepsUp, long nowMs) {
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

  void close() {
    if (borrowedBytes > 0) {
      borrowedBytes = budget.process.borrow(borrowedBytes, 0, 0);
    }
  }
}
