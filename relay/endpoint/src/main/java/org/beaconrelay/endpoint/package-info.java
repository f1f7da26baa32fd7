/// The endpoints that users run: bridge and broker.
///
/// State machines make all decisions (`session`, `tunnel.shared`, `broker.plan`, `bridge.plan`).
/// Netty event loops run them and move the data. Virtual threads do what blocks.
///
/// May use: `status`, `tls`.
@NullMarked
package org.beaconrelay.endpoint;

import org.jspecify.annotations.NullMarked;
