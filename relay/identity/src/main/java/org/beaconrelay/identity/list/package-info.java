/// A bridge's identity in a secret store: the list of brokers, which several processes change.
@NullMarked
package org.beaconrelay.identity.list;

import org.jspecify.annotations.NullMarked;
