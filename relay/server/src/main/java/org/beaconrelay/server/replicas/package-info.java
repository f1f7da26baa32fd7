/// The offers that replicas exchange about the bridge links that wait at them.
///
/// May use: `rendezvous`, `protocol`.
@NullMarked
package org.beaconrelay.server.replicas;

import org.jspecify.annotations.NullMarked;
