/// Tests each hop from a broker to the service, or from a bridge to relay and service. Start
/// reading at [org.beaconrelay.endpoint.check.PathCheck].
///
/// May use: `enrol`, `bridge`, `dial`, `tunnel.v1`, `tunnel.shared`, and what `dial` and
/// `tunnel.v1` may use.
@NullMarked
package org.beaconrelay.endpoint.check;

import org.jspecify.annotations.NullMarked;
