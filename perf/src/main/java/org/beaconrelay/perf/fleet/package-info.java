/// Runs many brokers in one process, for `perf/fleet` and the calibration of `beacon plan`.
@NullMarked
package org.beaconrelay.perf.fleet;

import org.jspecify.annotations.NullMarked;
