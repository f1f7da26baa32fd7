/// The take-over at a restart. The new process begins in `TakeOver`, and the old one answers in
/// `TakeOverListener`. `relay/TAKE-OVER.md` has the protocol.
@NullMarked
package org.beaconrelay.app.takeover;

import org.jspecify.annotations.NullMarked;
