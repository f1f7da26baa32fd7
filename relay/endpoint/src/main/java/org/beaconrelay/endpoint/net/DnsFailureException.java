package org.beaconrelay.endpoint.net;

import java.net.UnknownHostException;

/// A lookup has failed without the answer that the name is unknown.
public final class DnsFailureException extends UnknownHostException {
  private static final long serialVersionUID = 1L;

  DnsFailureException(String problem) {
    super(problem);
  }
}
