package org.beaconrelay.machines.bridge;

import org.beaconrelay.machines.session.CounterRanges;
import org.beaconrelay.protocol.BridgeTag;

/// The limits and settings of a [BridgePlan].
///
/// @param tag of this process: see [BridgeTag]
/// @param authorities the number of bridge CAs
/// @param pool waiting links for each relay and bridge CA
/// @param revokes whether the access rules can revoke a broker. If so, the subject of a certificate
///   is the broker's id. With certificate files, the subject can change at a renewal.
/// @param addedSessions count beside the real ones, so that a simulation with a few brokers can
///   spread their dials like those of many
public record BridgeLimits(
    int tag,
    int authorities,
    int pool,
    TunnelLimit tunnels,
    int maxTunnelsPerBroker,
    boolean revokes,
    int addedSessions,
    CounterRanges counters) {}
