package org.beaconrelay.endpoint.broker.plan;

import java.util.Set;
import org.beaconrelay.endpoint.machine.Route;

/// What the sessions of one event loop tell the plan.
///
/// @param takesCallers whether a connection can begin at once
/// @param bridgeStops whether a bridge takes no more callers, but still serves some
/// @param needsTunnel whether open connections need a new tunnel: they have no active one, or a
///   large transfer wants its own
/// @param sharedRoutes the routes of the tunnels for new callers
/// @param tunnels the number of open tunnels
/// @param busyPercent the share of the last second in which the loop has worked
record LoopReport(
    boolean takesCallers,
    boolean bridgeStops,
    boolean hasConnections,
    boolean needsTunnel,
    Set<Route> sharedRoutes,
    int tunnels,
    int sessions,
    int busyPercent) {
  static final LoopReport UNUSED = new LoopReport(false, false, false, false, Set.of(), 0, 0, 0);
}
