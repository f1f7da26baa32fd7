/// The bridge: it executes the commands of `bridge.plan`, and connects to services.
///
/// May use: every package of `endpoint` but `broker`, `broker.plan` and `enrol`.
@NullMarked
package org.beaconrelay.endpoint.bridge;

import org.jspecify.annotations.NullMarked;
