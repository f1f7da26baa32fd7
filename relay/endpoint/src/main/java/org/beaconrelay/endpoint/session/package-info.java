/// Connections that share tunnels and outlive them (docs/protocol.md, section 12), and how the
/// socket of a caller or service ends. State machines without I/O, threads and clock.
///
/// May use: `machine`, buffers of Netty.
@NullMarked
package org.beaconrelay.endpoint.session;

import org.jspecify.annotations.NullMarked;
