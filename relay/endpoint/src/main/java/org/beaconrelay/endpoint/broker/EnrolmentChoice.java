package org.beaconrelay.endpoint.broker;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.beaconrelay.protocol.BridgeTag;

/// Chooses the bridge for an enrolment after another has failed, such as one that cannot reach its
/// store. A relay pairs the newest link, which is that of the bridge that was used last. Without a
/// tag, every attempt would meet the same one.
///
/// **Thread:** any.
final class EnrolmentChoice {
  private final Set<Integer> triedTags = new HashSet<>();
  private boolean hasFailed;

  /// Whether the last attempt has failed at a bridge. Only then a list is worth its link.
  synchronized boolean hasFailed() {
    return hasFailed;
  }

  /// Takes the listed bridges in turn, beginning with the one that was used least lately.
  ///
  /// @param listed those of newer links first
  synchronized BridgeTag next(List<Integer> listed) {
    if (listed.size() < 2) {
      return BridgeTag.NONE;
    }
    triedTags.retainAll(listed);
    if (triedTags.size() == listed.size()) {
      triedTags.clear();
    }
    int tag =
        listed.reversed().stream()
            .filter(each -> !triedTags.contains(each))
            .findFirst()
            .orElseThrow();
    triedTags.add(tag);
    return BridgeTag.of(tag);
  }

  synchronized void onFailure() {
    hasFailed = true;
  }

  synchronized void onSuccess() {
    hasFailed = false;
    triedTags.clear();
  }
}
