/// What the tools measure, and its forms as JSON and as tables.
@NullMarked
package org.beaconrelay.perf.results;

import org.jspecify.annotations.NullMarked;
