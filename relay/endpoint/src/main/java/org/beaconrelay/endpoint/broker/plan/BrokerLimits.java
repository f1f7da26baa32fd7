package org.beaconrelay.endpoint.broker.plan;

import org.beaconrelay.endpoint.session.Counters;

/// The numbers that a [BrokerPlan] works with.
///
/// @param waitTimeoutMs how long a caller waits for room and for a bridge, together
/// @param ready unused tunnels that are kept if the bridge cannot share them. With 0, no tunnel is
///   opened before the first caller.
/// @param maxConnections concurrent callers
/// @param maxHandshakes concurrent dials of one route that do not wait for a bridge
public record BrokerLimits(
    long waitTimeoutMs, int ready, int maxConnections, int maxHandshakes, Counters counters) {}
