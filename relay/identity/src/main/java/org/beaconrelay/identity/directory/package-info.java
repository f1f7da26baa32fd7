/// A bridge's identity in a directory.
@NullMarked
package org.beaconrelay.identity.directory;

import org.jspecify.annotations.NullMarked;
