/// The connection log: one record for each closed link and the relay's totals, if the operator
/// enables it.
///
/// May use: `server`, `endpoint`, `protocol`, Jackson, Netty's address formatting.
@NullMarked
package org.beaconrelay.app.log;

import org.jspecify.annotations.NullMarked;
