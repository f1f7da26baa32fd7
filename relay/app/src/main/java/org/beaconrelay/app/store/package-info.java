/// Reads and writes a bridge's identity in OpenBao or Vault.
@NullMarked
package org.beaconrelay.app.store;

import org.jspecify.annotations.NullMarked;
