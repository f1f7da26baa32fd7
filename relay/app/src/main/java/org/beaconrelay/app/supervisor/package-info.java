/// The duties of a service to its supervisor, such as systemd: it reads its files again on SIGHUP,
/// and reports its state.
@NullMarked
package org.beaconrelay.app.supervisor;

import org.jspecify.annotations.NullMarked;
