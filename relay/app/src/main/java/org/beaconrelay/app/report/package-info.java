/// `beacon report`, `beacon retention` and `beacon disclose`: what a relay has recorded. `beacon
/// status` and `beacon top`: what a process is doing.
@NullMarked
package org.beaconrelay.app.report;

import org.jspecify.annotations.NullMarked;
