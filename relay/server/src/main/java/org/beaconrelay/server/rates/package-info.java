/// The byte rates: hierarchical deficit round robin (DRR) below token buckets. It decides how many
/// bytes a flow may read now. No I/O, no lock and no allocation; callers pass the time, all from
/// the same clock.
///
/// The limits of one direction form a tree. The root is the [org.beaconrelay.server.rates.Share] of
/// the whole relay, each team has a share below it, and each flow is a leaf, a
/// [org.beaconrelay.server.rates.Throttle]. Any node can have a token bucket of its own
/// ([org.beaconrelay.server.rates.ByteRate]).
///
/// Each share runs DRR among its *children*, which are teams or flows. In each *round*
/// ([org.beaconrelay.server.rates.Rounds]), every child gets the same *quantum* of bytes. Its
/// *deficit* ([org.beaconrelay.server.rates.DeficitCounter]) is the bytes that the share owes it:
/// its quanta, less the bytes that it has read. A child that has to wait is *backlogged*.
///
/// The textbook algorithm has one thread that takes packets from queues. Here the queues are the
/// kernel's socket buffers, and several shards read them at once. So this package differs:
///
/// - There is no active list, and a round visits no child. It adds the quantum to one sum, which
///   all deficit counters read. Backlogged children are only counted.
/// - The quantum is not fixed. A round begins about once a tick, and divides the share's available
///   bytes by the number of backlogged children.
/// - An idle child's deficit is not reset to 0. It grows up to the child's *burst*, so that a
///   message need not wait for a round. A new child gets an *initial credit* for the same reason.
/// - A deficit can be negative, because a flow with any deficit may read a whole grant. The child
///   is then *in debt*, and repays it from its next quanta.
///
/// See decision 18.
@NullMarked
package org.beaconrelay.server.rates;

import org.jspecify.annotations.NullMarked;
