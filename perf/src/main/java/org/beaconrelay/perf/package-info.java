/// Measures a relay from outside: its cost, its speed, and the number of replicas that a load
/// needs.
///
/// This package has what all tools share: the relay that is measured, and the progress line.
@NullMarked
package org.beaconrelay.perf;

import org.jspecify.annotations.NullMarked;
