/// What shared tunnels and enrolments have in common: the header of a frame, payloads, and how the
/// plans see a tunnel. No I/O.
///
/// May use: `session`, `machine`, buffers of Netty.
@NullMarked
package org.beaconrelay.endpoint.tunnel;

import org.jspecify.annotations.NullMarked;
