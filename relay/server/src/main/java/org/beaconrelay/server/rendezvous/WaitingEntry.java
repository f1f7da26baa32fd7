package org.beaconrelay.server.rendezvous;

import org.beaconrelay.protocol.BridgeTag;
import org.beaconrelay.protocol.InfoHash;
import org.beaconrelay.protocol.Role;
import org.jspecify.annotations.Nullable;

/// The entry of a link in the table of waiting links.
///
/// The links of one info_hash form a ring from newest to oldest. The table refers to the newest.
///
/// **Thread:** shard-confined.
public final class WaitingEntry {
  private final boolean isBroker; // smaller than a reference to a Role

  // The info_hash as plain fields, which saves an object for each of many waiting links.
  private final long word0;
  private final long word1;
  private final long word2;
  private final long word3;

  private final int slotHash;
  private final int tag;

  /// Whether it is a broker link that takes any bridge.
  private final boolean takesAny;

  private final Waiter waiter;

  // The neighbours in the ring while the link waits. WaitingTable and Rendezvous use them.
  @Nullable WaitingEntry older;
  @Nullable WaitingEntry newer;

  /// The number of links in the ring. Only the newest link has a valid value.
  int ringSize;

  /// Of a broker link that waits, or has waited.
  BrokerTurns.@Nullable Place place;

  /// @param hash the [KeyedHash] of `infoHash`; only the lower half is stored
  public WaitingEntry(Role role, InfoHash infoHash, BridgeTag tag, long hash, Waiter waiter) {
    this.tag = tag.value();
    this.takesAny = role == Role.BROKER && tag.kind() == BridgeTag.Kind.NONE;
    this.isBroker = role == Role.BROKER;
    this.word0 = infoHash.word0();
    this.word1 = infoHash.word1();
    this.word2 = infoHash.word2();
    this.word3 = infoHash.word3();
    this.slotHash = (int) hash;
    this.waiter = waiter;
  }

  public Role role() {
    return isBroker ? Role.BROKER : Role.BRIDGE;
  }

  public InfoHash infoHash() {
    return new InfoHash(word0, word1, word2, word3);
  }

  /// Whether both links have the same info_hash.
  boolean isForSameAs(WaitingEntry other) {
    return slotHash == other.slotHash
        && word0 == other.word0
        && word1 == other.word1
        && word2 == other.word2
        && word3 == other.word3;
  }

  /// Any order in which links with the same info_hash are equal.
  int compareInfoHash(WaitingEntry other) {
    int order = Long.compare(word0, other.word0);
    order = order != 0 ? order : Long.compare(word1, other.word1);
    order = order != 0 ? order : Long.compare(word2, other.word2);
    return order != 0 ? order : Long.compare(word3, other.word3);
  }

  boolean takesAnyBridge() {
    return takesAny;
  }

  /// The tag of a bridge, or the one that a broker asks for; [BridgeTag#UNTAGGED] if there is none.
  public int tag() {
    return tag;
  }

  /// Whether the tags allow it to be paired with a link of the other role.
  boolean suits(WaitingEntry other) {
    return tag == other.tag || takesAny || other.takesAny;
  }

  public Waiter waiter() {
    return waiter;
  }

  /// The hash that selects the slot in the table.
  int slotHash() {
    return slotHash;
  }

  /// Whether the link waits and can be paired.
  public boolean isWaiting() {
    return older != null;
  }
}
