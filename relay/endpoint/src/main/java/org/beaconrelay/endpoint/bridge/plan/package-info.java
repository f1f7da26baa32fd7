/// All decisions of a bridge: how many links wait where, which broker has access, what each broker
/// may use, and how the bridge stops. State machines without I/O, threads or clock.
///
/// May use: `tunnel.shared`, `tunnel`, `session`, `machine`, `client`, `protocol`.
@NullMarked
package org.beaconrelay.endpoint.bridge.plan;

import org.jspecify.annotations.NullMarked;
