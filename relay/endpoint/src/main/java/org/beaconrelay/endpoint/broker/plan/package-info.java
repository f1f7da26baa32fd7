/// All decisions of a broker: which caller waits for what, which tunnels and sessions there are,
/// and which relay is dialled when. State machines without I/O, threads or clock.
///
/// May use: `tunnel.shared`, `tunnel`, `session`, `machine`, `client`, `protocol`.
@NullMarked
package org.beaconrelay.endpoint.broker.plan;

import org.jspecify.annotations.NullMarked;
