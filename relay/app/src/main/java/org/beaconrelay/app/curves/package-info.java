/// ECDSA in native code, for the certificates of links and enrolments.
@NullMarked
package org.beaconrelay.app.curves;

import org.jspecify.annotations.NullMarked;
