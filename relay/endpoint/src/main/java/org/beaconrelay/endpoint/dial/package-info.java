/// Opens links to relays, up to the end-to-end handshake. Its methods block.
///
/// May use: `status`, `tls`, `net`, `tunnel.shared`, `machine`, `client`, `protocol`, Netty.
@NullMarked
package org.beaconrelay.endpoint.dial;

import org.jspecify.annotations.NullMarked;
