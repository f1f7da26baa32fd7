package org.beaconrelay.identity.list;

import java.io.IOException;
import org.jspecify.annotations.Nullable;

/// A secret store is sealed, overloaded or unreachable. Any other failure means that it works, but
/// not with this configuration.
public final class StoreOutageException extends IOException {
  private static final long serialVersionUID = 1L;

  public StoreOutageException(String message, @Nullable Throwable cause) {
    super(message, cause);
  }
}
