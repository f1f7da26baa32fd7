/// What the tools measure, and its forms as JSON, tables and pages.
@NullMarked
package org.beaconrelay.perf.results;

import org.jspecify.annotations.NullMarked;
