/// Text from and for people: cleans their input, and makes foreign text safe to show.
@NullMarked
package org.beaconrelay.base.text;

import org.jspecify.annotations.NullMarked;
