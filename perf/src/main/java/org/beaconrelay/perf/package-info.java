/// Measures a relay from outside: what it costs, how fast it is, and how many replicas a load
/// needs.
///
/// This package has what all tools share: the relay that is measured, and the progress line.
@NullMarked
package org.beaconrelay.perf;

import org.jspecify.annotations.NullMarked;
