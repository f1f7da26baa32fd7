/// `beacon-tunnel/1`: a tunnel carries one connection after the other (docs/protocol.md, section
/// 11). For enrolment, and for endpoints of earlier versions.
///
/// May use: `tls`, `net`, `tunnel`, `session`, `machine`, Netty.
@NullMarked
package org.beaconrelay.endpoint.tunnel.v1;

import org.jspecify.annotations.NullMarked;
