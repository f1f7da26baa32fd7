/// Sockets and event loops: the interfaces of `machine` implemented with Netty, and workarounds for
/// Netty.
///
/// May use: `tunnel`, `session`, `machine`, `protocol`, Netty.
@NullMarked
package org.beaconrelay.endpoint.net;

import org.jspecify.annotations.NullMarked;
