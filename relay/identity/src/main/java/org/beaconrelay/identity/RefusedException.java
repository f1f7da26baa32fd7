package org.beaconrelay.identity;

import java.io.IOException;

/// A secret store works, but refuses this process or this request.
public final class RefusedException extends IOException {
  private static final long serialVersionUID = 1L;

  public RefusedException(String message) {
    super(message);
  }
}
