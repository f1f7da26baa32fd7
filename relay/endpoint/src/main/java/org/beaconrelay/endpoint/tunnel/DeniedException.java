package org.beaconrelay.endpoint.tunnel;

import java.io.IOException;

/// A bridge does not serve a broker.
public final class DeniedException extends IOException {
  private static final long serialVersionUID = 1L;

  private final DenyReason reason;
  private final String name;

  /// @param broker the broker, as messages name it
  public DeniedException(String broker, DenyReason reason) {
    this(broker, "", reason);
  }

  private DeniedException(String broker, String name, DenyReason reason) {
    super("the bridge denies access to %s: %s".formatted(broker, reason.text()));
    this.reason = reason;
    this.name = name;
  }

  /// Denies a broker whose name is known.
  public static DeniedException of(String name, DenyReason reason) {
    return new DeniedException("broker " + name, name, reason);
  }

  /// Empty if the broker's name is not known.
  public String name() {
    return name;
  }

  public DenyReason reason() {
    return reason;
  }
}
