/// Sockets and event loops: the interfaces of `machine` on descriptors that Netty's loops watch.
///
/// May use: `tunnel`, `session`, `machine`, `watch`, `protocol`, Netty.
@NullMarked
package org.beaconrelay.endpoint.net;

import org.jspecify.annotations.NullMarked;
