/// Reads the options and variables that lead to OpenBao or Vault.
@NullMarked
package org.beaconrelay.app.store;

import org.jspecify.annotations.NullMarked;
