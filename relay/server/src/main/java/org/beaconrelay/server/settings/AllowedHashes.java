package org.beaconrelay.server.settings;

import java.util.Map;
import java.util.Set;
import org.beaconrelay.protocol.InfoHash;

/// The info_hashes that links may announce. The set can change at run time.
///
/// **Thread:** called on the shards' threads, several at once; must neither block nor throw.
public interface AllowedHashes {
  /// The info_hashes that a relay holds at one moment.
  ///
  /// @param removed the info_hashes that have left the list, but [may stay][#mayStay] for a while
  record Known(Set<InfoHash> listed, Set<InfoHash> removed) {}

  /// Whether links may announce this info_hash now.
  boolean contains(InfoHash infoHash);

  /// Whether the latest version of the set has this info_hash. [#contains] can stay true for a
  /// moment longer.
  default boolean isListed(InfoHash infoHash) {
    return contains(infoHash);
  }

  /// Whether links that have announced this info_hash may stay open. True at least while
  /// [#contains] is.
  default boolean mayStay(InfoHash infoHash) {
    return contains(infoHash);
  }

  /// The fields of the info_hashes that have any, equal for all of one name. The relay reads them
  /// at its start, and in `Relay.useTeams`.
  default Map<InfoHash, TeamSettings> teams() {
    return Map.of();
  }

  /// For the disclosure. The sets do not change afterwards.
  default Known known() {
    return new Known(teams().keySet(), Set.of());
  }
}
