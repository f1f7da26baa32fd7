/// The broker: it accepts callers, executes the commands of `broker.plan`, and asks for
/// certificates.
///
/// May use: every package of `endpoint` but `bridge`, `bridge.plan` and `enrol`.
@NullMarked
package org.beaconrelay.endpoint.broker;

import org.jspecify.annotations.NullMarked;
