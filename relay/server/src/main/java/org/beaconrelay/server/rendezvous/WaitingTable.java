package org.beaconrelay.server.rendezvous;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.beaconrelay.protocol.BridgeList;
import org.jspecify.annotations.Nullable;

/// A hash table of the waiting links of one role, by info_hash.
///
/// **Thread:** shard-confined.
final class WaitingTable {
  /*
   * Open addressing with linear probing, at most half full, and removal by shifting entries back. A
   * slot is one reference to a link. A HashMap of queues would need more memory for a single
   * waiting link than the link itself.
   */

  private static final int INITIAL_SLOTS = 64;

  private @Nullable WaitingLink[] newest = new WaitingLink[INITIAL_SLOTS];
  private int ringCount;
  private int linkCount;

  /// The newest waiting link with the same info_hash as `link`, or null.
  @Nullable WaitingLink newest(WaitingLink link) {
    return newest[slotOf(link)];
  }

  /// The number of links in the ring of `newest`.
  static int count(WaitingLink newest) {
    return newest.ringSize;
  }

  /// The oldest link in the ring of `newest`.
  static WaitingLink oldest(WaitingLink newest) {
    return inRing(newest.newer); // the ring is closed
  }

  /// The next older link in the ring, or the newest if `link` is the oldest.
  private static WaitingLink nextOlder(WaitingLink link) {
    return inRing(link.older);
  }

  /// Adds a link as the newest of its info_hash.
  void add(WaitingLink link) {
    assert !link.isWaiting();
    int slot = slotOf(link);
    WaitingLink newestSoFar = newest[slot];
    if (newestSoFar == null) {
      link.older = link;
      link.newer = link;
      link.ringSize = 1;
      ringCount++;
    } else {
      WaitingLink oldest = oldest(newestSoFar);
      link.older = newestSoFar;
      link.newer = oldest;
      newestSoFar.newer = link;
      oldest.older = link;
      link.ringSize = newestSoFar.ringSize + 1;
    }
    newest[slot] = link;
    linkCount++;
    if (ringCount * 2 > newest.length) {
      resize(newest.length * 2);
    }
  }

  /// Removes a link, which must be waiting.
  void remove(WaitingLink link) {
    WaitingLink older = inRing(link.older);
    WaitingLink newer = inRing(link.newer);
    int slot = slotOf(link);
    if (older == link) {
      ringCount--;
      removeSlot(slot);
    } else {
      older.newer = newer;
      newer.older = older;
      WaitingLink newestNow = newest[slot] == link ? older : inRing(newest[slot]);
      newestNow.ringSize = inRing(newest[slot]).ringSize - 1;
      newest[slot] = newestNow;
    }
    link.older = null;
    link.newer = null;
    linkCount--;
    if (newest.length > INITIAL_SLOTS && ringCount * 8 < newest.length) {
      resize(newest.length / 2);
    }
  }

  /// Adds the tags of the links with the info_hash of `link`, those of newer links first, until
  /// there are enough for a [BridgeList].
  void collectTags(WaitingLink link, Set<Integer> tags) {
    WaitingLink first = newest(link);
    for (WaitingLink each = first;
        each != null && tags.size() < BridgeList.MAX_TAGS;
        each = nextOlderBefore(first, each)) {
      // Asking for the liveness can be a system call.
      if (!tags.contains(each.tag()) && each.waiter().liveness() != Liveness.GONE) {
        tags.add(each.tag());
      }
    }
  }

  /// The next older link in the ring of `newest`, or null if `link` is the oldest.
  static @Nullable WaitingLink nextOlderBefore(@Nullable WaitingLink newest, WaitingLink link) {
    return link.older == newest ? null : link.older;
  }

  /// Removes all links.
  ///
  /// @return the removed links, in no particular order
  List<WaitingLink> removeAll() {
    List<WaitingLink> removed = new ArrayList<>(linkCount);
    for (WaitingLink head : newest.clone()) {
      WaitingLink link = head;
      while (link != null && link.isWaiting()) {
        WaitingLink older = nextOlder(link);
        remove(link);
        removed.add(link);
        link = older;
      }
    }
    return removed;
  }

  int linkCount() {
    return linkCount;
  }

  /// The slot of the info_hash of `link`, or the free slot where it belongs.
  private int slotOf(WaitingLink link) {
    int mask = newest.length - 1;
    int slot = link.slotHash() & mask;
    WaitingLink there = newest[slot];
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
      WaitingLink link = newest[next];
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
    @Nullable WaitingLink[] before = newest;
    newest = new WaitingLink[slots];
    for (WaitingLink link : before) {
      if (link != null) {
        newest[slotOf(link)] = link;
      }
    }
  }

  private static WaitingLink inRing(@Nullable WaitingLink link) {
    if (link == null) {
      throw new IllegalStateException("not waiting");
    }
    return link;
  }
}
