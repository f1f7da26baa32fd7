package org.beaconrelay.server.link;

import org.beaconrelay.server.linux.Syscalls;
import org.beaconrelay.server.metrics.Counter;
import org.beaconrelay.server.metrics.Counters;
import org.beaconrelay.server.metrics.Timings;
import org.beaconrelay.server.rendezvous.Rendezvous;
import org.beaconrelay.server.splice.ShardSplices;
import org.beaconrelay.server.time.Deadlines;
import org.beaconrelay.server.transport.EventLoop;

/// The objects that all links of a shard share.
///
/// @param owner the shard itself, as links see it
/// @param opening objects for links whose announce is not accepted yet
public record LinkTools(
    RelayTools relay,
    EventLoop loop,
    LinkOwner owner,
    Syscalls syscalls,
    Deadlines deadlines,
    Counters<Counter> counters,
    Timings timings,
    AccessRules access,
    OpeningTools opening,
    Rendezvous rendezvous,
    ShardSplices splices) {

  public ShardIo io() {
    return new ShardIo(loop, syscalls, deadlines, owner::onBug);
  }

  public static LinkTools create(RelayTools relay, EventLoop loop, LinkOwner owner) {
    Syscalls syscalls = new Syscalls();
    Deadlines deadlines = new Deadlines(loop, owner::onBug);
    Counters<Counter> counters = new Counters<>(Counter.class);
    return new LinkTools(
        relay,
        loop,
        owner,
        syscalls,
        deadlines,
        counters,
        new Timings(),
        new AccessRules(relay.settings().access(), relay.admission(), relay.sourceHash(), counters),
        new OpeningTools(
            relay.settings().listen().outerTls(),
            relay.proofVerifier(),
            relay.crypto(),
            loop,
            syscalls),
        new Rendezvous(relay.settings().limits().maxWaitingPerHash()),
        new ShardSplices(
            loop,
            deadlines,
            syscalls,
            counters,
            relay.settings(),
            relay.totalRates(),
            owner::onBug));
  }
}
