package org.beaconrelay.endpoint.broker.plan;

import java.io.IOException;
import org.beaconrelay.endpoint.machine.Route;
import org.jspecify.annotations.Nullable;

/// The counterpart of a link has not proved that it is the bridge. The operator must see that,
/// whatever later attempts return.
public final class FalseBridgeException extends IOException {
  private static final long serialVersionUID = 1L;

  public FalseBridgeException(Route route, String why, @Nullable Throwable cause) {
    super(
        "%s: the peer did not prove that it is the bridge: %s".formatted(route.name(), why), cause);
  }
}
