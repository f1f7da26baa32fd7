package org.beaconrelay.server.replicas;

import org.beaconrelay.server.rendezvous.WaitingEntry;

/// A bridge link that waits here, and that other replicas may pair with a broker.
///
/// **Thread:** any may read it, except the state of `place`, which belongs to a shard.
///
/// @param place its entry in the table of waiting links
/// @param sinceNs when it began to wait, by [System#nanoTime]
public record Offer(Ticket ticket, WaitingEntry place, long sinceNs) {}
