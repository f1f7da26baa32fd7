/// Sockets and event loops: the implementation of `machine` by Netty, and what corrects Netty.
///
/// May use: `tunnel`, `session`, `machine`, `protocol`, Netty.
@NullMarked
package org.beaconrelay.endpoint.net;

import org.jspecify.annotations.NullMarked;
