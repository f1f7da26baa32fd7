/// Bridges, brokers and their test service, for `beacon load chain` and `perf/fleet`.
@NullMarked
package org.beaconrelay.perf.fleet;

import org.jspecify.annotations.NullMarked;
