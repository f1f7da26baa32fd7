/// What the state machines of bridge and broker know of the world outside: an event loop, sockets,
/// and where to report. Netty implements these in `net`, and the simulation in the tests.
///
/// May use: `client`, `protocol`, buffers of Netty.
@NullMarked
package org.beaconrelay.endpoint.machine;

import org.jspecify.annotations.NullMarked;
