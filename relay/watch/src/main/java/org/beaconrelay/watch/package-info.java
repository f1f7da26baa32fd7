/// Descriptors that an event loop of Netty watches, without a channel.
///
/// May use: Netty.
@NullMarked
package org.beaconrelay.watch;

import org.jspecify.annotations.NullMarked;
