/// The byte rates: how many bytes a flow may read now. No I/O, no lock and no allocation; callers
/// pass the time, all from the same clock.
///
/// The limits of one direction form a tree. The root is the [org.beaconrelay.server.rates.Share] of
/// the whole relay, each team has a share below it, and each flow is a leaf, a
/// [org.beaconrelay.server.rates.Throttle]. Any of them can have a
/// [org.beaconrelay.server.rates.ByteRate] of its own. A share gives its children equal credit
/// ([org.beaconrelay.server.rates.DeficitCounter]). See decision 18.
@NullMarked
package org.beaconrelay.server.rates;

import org.jspecify.annotations.NullMarked;
