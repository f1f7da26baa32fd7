/// Tests each hop from a broker to the service, or from a bridge to relay and service. Start
/// reading at [org.beaconrelay.endpoint.check.PathCheck].
///
/// May use: `bridge`, `broker`, `dial`, `enrolment`, `tunnel.shared`, and what they may use.
@NullMarked
package org.beaconrelay.endpoint.check;

import org.jspecify.annotations.NullMarked;
