package org.beaconrelay.server.rendezvous;

import java.util.Set;
import org.beaconrelay.protocol.BridgeList;
import org.jspecify.annotations.Nullable;

/// A hash table of the waiting links of one role, by info_hash.
///
/// **Thread:** shard-confined.
final class WaitingTable {
  /// Each part grows and shrinks by itself, so that no change moves more than this share of all.
  private static final int PART_BITS = 7;

  private final @Nullable RingSlots[] parts = new RingSlots[1 << PART_BITS];
  private int linkCount;

  /// The newest waiting link with the same info_hash as `link`, or null.
  @Nullable WaitingEntry newest(WaitingEntry link) {
    return slotsOf(link).get(link);
  }

  /// The number of links in the ring of `newest`.
  static int count(WaitingEntry newest) {
    return newest.ringSize;
  }

  /// The oldest link in the ring of `newest`.
  static WaitingEntry oldest(WaitingEntry newest) {
    return inRing(newest.newer); // the ring is closed
  }

  /// Adds a link as the newest of its info_hash.
  void add(WaitingEntry link) {
    assert !link.isWaiting();
    link.waiter().beforeTableChange();
    RingSlots slots = slotsOf(link);
    WaitingEntry newestSoFar = slots.get(link);
    if (newestSoFar == null) {
      link.older = link;
      link.newer = link;
      link.ringSize = 1;
    } else {
      WaitingEntry oldest = oldest(newestSoFar);
      link.older = newestSoFar;
      link.newer = oldest;
      newestSoFar.newer = link;
      oldest.older = link;
      link.ringSize = newestSoFar.ringSize + 1;
    }
    slots.put(link);
    linkCount++;
  }

  /// Removes a link, which must be waiting.
  void remove(WaitingEntry link) {
    WaitingEntry older = inRing(link.older);
    WaitingEntry newer = inRing(link.newer);
    link.waiter().beforeTableChange();
    RingSlots slots = slotsOf(link);
    if (older == link) {
      slots.remove(link);
    } else {
      older.newer = newer;
      newer.older = older;
      WaitingEntry newestSoFar = inRing(slots.get(link));
      WaitingEntry newestNow = newestSoFar == link ? older : newestSoFar;
      newestNow.ringSize = newestSoFar.ringSize - 1;
      slots.put(newestNow);
    }
    link.older = null;
    link.newer = null;
    linkCount--;
  }

  /// Adds the tags of the links with the info_hash of `link`, newer links first, until there are
  /// enough for a [BridgeList].
  void collectTags(WaitingEntry link, Set<Integer> tags) {
    WaitingEntry first = newest(link);
    for (WaitingEntry each = first;
        each != null && tags.size() < BridgeList.MAX_TAGS;
        each = nextOlderBefore(first, each)) {
      // Asking for the liveness can be a system call.
      if (!tags.contains(each.tag()) && each.waiter().liveness() != Liveness.GONE) {
        tags.add(each.tag());
      }
    }
  }

  /// The next older link in the ring of `newest`, or null if `link` is the oldest.
  static @Nullable WaitingEntry nextOlderBefore(@Nullable WaitingEntry newest, WaitingEntry link) {
    return link.older == newest ? null : link.older;
  }

  int linkCount() {
    return linkCount;
  }

  private RingSlots slotsOf(WaitingEntry link) {
    int index = link.slotHash() >>> (Integer.SIZE - PART_BITS);
    RingSlots part = parts[index];
    if (part == null) {
      part = new RingSlots();
      parts[index] = part;
    }
    return part;
  }

  private static WaitingEntry inRing(@Nullable WaitingEntry link) {
    if (link == null) {
      throw new IllegalStateException("not waiting");
    }
    return link;
  }
}
