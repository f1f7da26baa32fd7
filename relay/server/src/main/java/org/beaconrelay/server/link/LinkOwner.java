package org.beaconrelay.server.link;

import java.util.function.Consumer;
import org.beaconrelay.protocol.Announce;
import org.beaconrelay.protocol.BridgeList;
import org.beaconrelay.protocol.BridgeTag;
import org.beaconrelay.protocol.InfoHash;
import org.beaconrelay.server.rendezvous.WaitingEntry;
import org.beaconrelay.server.replicas.Offer;
import org.jspecify.annotations.Nullable;

/// The shard that a link belongs to, as the link sees it.
///
/// **Thread:** the shard's.
public interface LinkOwner {
  /// The announce of a link was accepted: bring it to the shard that pairs links of this info_hash.
  void onAnnounced(Link link, Announce announce, BridgeTag tag);

  /// Asks the shard of an info_hash which bridges wait.
  ///
  /// @param answer is called on this shard's thread
  void list(InfoHash infoHash, Consumer<BridgeList> answer);

  /// A link no longer waits: forget it.
  ///
  /// @param offer the offer that has told other replicas of the link, or null
  void onWaitEnded(WaitingEntry place, @Nullable Offer offer);

  void onClosed(Link link, CloseReason reason);

  /// A link was closed because of a defect of the relay.
  void onBug(Throwable bug);
}
