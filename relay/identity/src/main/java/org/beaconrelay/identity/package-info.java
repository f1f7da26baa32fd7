/// Decides who may connect to a bridge. Begin with `InvitedBrokers`, which admits brokers and
/// issues their certificates. `BridgeIdentity` has the list by which it decides.
@NullMarked
package org.beaconrelay.identity;

import org.jspecify.annotations.NullMarked;
