package org.beaconrelay.server.rendezvous;

import org.jspecify.annotations.Nullable;

/// A part of a [WaitingTable]: the newest link of each info_hash.
///
/// **Thread:** shard-confined.
final class RingSlots {
  /*
   * Open addressing with linear probing, at most half full, and removal by shifting entries back. A
   * slot is one reference to a link. A HashMap of queues would need more memory for a single
   * waiting link than the link itself.
   */

  private static final int INITIAL_SLOTS = 8;

  private @Nullable WaitingEntry[] newest = new WaitingEntry[INITIAL_SLOTS];
  private int count;

  /// The entry for the info_hash of `link`, or null.
  @Nullable WaitingEntry get(WaitingEntry link) {
    return newest[slotOf(link)];
  }

  /// Makes a link the entry for its info_hash.
  void put(WaitingEntry link) {
    int slot = slotOf(link);
    count += newest[slot] == null ? 1 : 0;
    newest[slot] = link;
    if (count * 2 > newest.length) {
      resize(newest.length * 2);
    }
  }

  /// Removes the entry for the info_hash of `link`, which must be there.
  void remove(WaitingEntry link) {
    removeSlot(slotOf(link));
    count--;
    if (newest.length > INITIAL_SLOTS && count * 8 < newest.length) {
      resize(newest.length / 2);
    }
  }

  /// The slot of the info_hash of `link`, or the free slot where it belongs.
  private int slotOf(WaitingEntry link) {
    int mask = newest.length - 1;
    int slot = link.slotHash() & mask;
    WaitingEntry there = newest[slot];
    while (there != null && !there.isForSameAs(link)) {
      slot = (slot + 1) & mask;
      there = newest[slot];
    }
    return slot;
  }

  /// Frees a slot, and shifts back the later entries that a search would no longer find.
  private void removeSlot(int slot) {
    int mask = newest.length - 1;
    int hole = slot;
    int next = slot;
    newest[hole] = null;
    while (true) {
      next = (next + 1) & mask;
      WaitingEntry link = newest[next];
      if (link == null) {
        return;
      }
      int home = link.slotHash() & mask;
      boolean reachable = ((next - home) & mask) < ((next - hole) & mask);
      if (!reachable) {
        newest[hole] = link;
        newest[next] = null;
        hole = next;
      }
    }
  }

  private void resize(int slots) {
    @Nullable WaitingEntry[] before = newest;
    newest = new WaitingEntry[slots];
    for (WaitingEntry link : before) {
      if (link != null) {
        newest[slotOf(link)] = link;
      }
    }
  }
}
