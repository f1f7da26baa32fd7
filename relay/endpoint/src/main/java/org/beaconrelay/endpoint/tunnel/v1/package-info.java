/// `beacon-tunnel/1`: a tunnel carries one connection after the other (docs/protocol.md, section
/// 11). For enrolment, and for endpoints of earlier versions.
///
/// May use: `net`, `tunnel.shared`, `tunnel`, `session`, `machine`, buffers of Netty.
@NullMarked
package org.beaconrelay.endpoint.tunnel.v1;

import org.jspecify.annotations.NullMarked;
