/// The measurements of the tools, and their forms as JSON, tables and pages.
@NullMarked
package org.beaconrelay.perf.results;

import org.jspecify.annotations.NullMarked;
