package org.beaconrelay.machines.broker;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.beaconrelay.machines.Route;
import org.beaconrelay.protocol.BridgeTag;

/// The set of bridges and relay addresses at which an enrolment has failed. For example, one bridge
/// may be cut off from its store. The next attempt asks the relay for a certain other bridge.
/// Otherwise it would meet the same one: a relay pairs the newest link, and that bridge has just
/// replaced its link.
///
/// **Thread:** the loop of the plan.
public final class TriedBridges {
  private final Set<Integer> tags = new HashSet<>();

  /// A bridge that works may wait only at another relay.
  private final Set<Route> routes = new HashSet<>();

  /// A bridge has answered through this route. It counts as failed until [#onSuccess].
  ///
  /// @param routeCount all routes
  void onMet(Route route, int routeCount) {
    if (!routes.contains(route) && routes.size() + 1 >= routeCount) {
      routes.clear();
    }
    routes.add(route);
  }

  /// A bridge has issued a certificate.
  public void onSuccess() {
    tags.clear();
    routes.clear();
  }

  boolean hasFailed() {
    return !routes.isEmpty();
  }

  /// The routes to dial last.
  Set<Route> routes() {
    return routes;
  }

  /// Takes one listed bridge after the other, beginning with the one that was used least lately.
  ///
  /// @param listed the tags that the relay has listed, with the tags of newer links first
  BridgeTag next(List<Integer> listed) {
    if (listed.size() < 2) {
      return BridgeTag.NONE;
    }
    tags.retainAll(listed);
    if (tags.size() == listed.size()) {
      tags.clear();
    }
    int tag =
        listed.reversed().stream().filter(each -> !tags.contains(each)).findFirst().orElseThrow();
    tags.add(tag);
    return BridgeTag.of(tag);
  }
}
