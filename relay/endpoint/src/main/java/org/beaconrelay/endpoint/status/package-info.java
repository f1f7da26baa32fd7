/// What an endpoint tells its operator: events, counters, and what can be reached.
///
/// May use: `machine`, `protocol`.
@NullMarked
package org.beaconrelay.endpoint.status;

import org.jspecify.annotations.NullMarked;
