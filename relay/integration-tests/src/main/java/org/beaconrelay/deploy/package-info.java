/// Tests of the packages that `deploy/build` makes, and of the charts.
@NullMarked
package org.beaconrelay.deploy;

import org.jspecify.annotations.NullMarked;
