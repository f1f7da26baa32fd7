/// Runs the brokers of `perf/fleet`, many in one process.
@NullMarked
package org.beaconrelay.perf.fleet;

import org.jspecify.annotations.NullMarked;
