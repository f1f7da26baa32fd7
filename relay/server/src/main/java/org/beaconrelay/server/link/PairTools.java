package org.beaconrelay.server.link;

import org.beaconrelay.server.settings.TimeoutSettings;
import org.beaconrelay.server.splice.ShardSplices;

/// What the pairs of a shard share.
public record PairTools(ShardIo io, ShardSplices splices, TimeoutSettings timeouts) {}
