/// The client for OpenBao and Vault: the choice of a node, logins, and entries with check-and-set.
@NullMarked
package org.beaconrelay.identity.store;

import org.jspecify.annotations.NullMarked;
