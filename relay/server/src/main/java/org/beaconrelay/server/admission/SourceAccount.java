package org.beaconrelay.server.admission;

import org.jspecify.annotations.Nullable;

/// The links and token buckets of one source address. It holds a keyed hash instead of the address,
/// because it exists for a moment after the last link has closed.
///
/// **Thread:** guarded by the lock of its [Admission].
final class SourceAccount {
  final long hash;
  int links;
  int pending;
  int delayed;

  /// The times at which the buckets for announces and for REJECTED frames are full again: see
  /// [PerSecondLimit].
  long announcesFullNs;

  long noticesFullNs;

  // The next account in the same slot of the SourceTable.
  @Nullable SourceAccount nextInSlot;

  /// Whether the account is in the queue of idle accounts.
  boolean queued;

  SourceAccount(long hash, long nowNs) {
    this.hash = hash;
    this.announcesFullNs = nowNs;
    this.noticesFullNs = nowNs;
  }

  boolean hasLinks() {
    return links > 0 || pending > 0;
  }

  /// Whether the account holds no information and can be removed.
  boolean isForgettable(long nowNs) {
    return !hasLinks() && announcesFullNs - nowNs <= 0 && noticesFullNs - nowNs <= 0;
  }
}
