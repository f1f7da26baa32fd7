/// An endpoint's reports to its operator: events, counters, and the reachability of its peers.
@NullMarked
package org.beaconrelay.endpoint.status;

import org.jspecify.annotations.NullMarked;
