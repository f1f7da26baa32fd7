/// Invitations and certificates that renew themselves: what a bridge and a broker keep of them, and
/// what they send each other.
///
/// May use: `endpoint`, `tunnel`, `machine`, `pki`, `protocol`, BouncyCastle.
@NullMarked
package org.beaconrelay.endpoint.enrol;

import org.jspecify.annotations.NullMarked;
