/// The frames of tunnels that many connections share (docs/protocol.md, section 12). State machines
/// without I/O, threads or clock: bytes in, bytes out.
///
/// May use: `tunnel`, `session`, `machine`, buffers of Netty.
@NullMarked
package org.beaconrelay.endpoint.tunnel.shared;

import org.jspecify.annotations.NullMarked;
