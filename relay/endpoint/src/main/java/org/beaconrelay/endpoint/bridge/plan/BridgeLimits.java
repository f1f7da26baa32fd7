package org.beaconrelay.endpoint.bridge.plan;

import org.beaconrelay.endpoint.session.Counters;

/// The numbers that a [BridgePlan] works with.
///
/// @param authorities the number of bridge CAs
/// @param pool waiting links for each relay and bridge CA
/// @param maxConnections concurrent connections to services
/// @param revokes whether the rules can change their mind about a broker. Then the subject of a
///   certificate is the broker's id; with certificate files, it can change at a renewal.
public record BridgeLimits(
    int authorities,
    int pool,
    int maxConnections,
    int maxTunnelsPerBroker,
    boolean revokes,
    Counters counters) {}
