package org.beaconrelay.endpoint.broker;

import java.io.IOException;

/// A Unix domain socket cannot get the group of its [SocketAccess]. Another path would not help.
public final class SocketGroupException extends IOException {
  private static final long serialVersionUID = 1L;

  SocketGroupException(String message, IOException cause) {
    super(message, cause);
  }
}
