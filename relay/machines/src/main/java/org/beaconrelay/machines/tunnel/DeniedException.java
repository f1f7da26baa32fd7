package org.beaconrelay.machines.tunnel;

import java.io.IOException;

/// An error which says that a bridge denies a broker access, and why.
public final class DeniedException extends IOException {
  private static final long serialVersionUID = 1L;

  private final DenyReason reason;
  private final String name;
  private final String detail;

  /// @param broker the broker, as messages name it
  public DeniedException(String broker, DenyReason reason) {
    this(broker, "", reason, "");
  }

  private DeniedException(String broker, String name, DenyReason reason, String detail) {
    super(
        "the bridge denies access to %s: %s"
            .formatted(broker, detail.isEmpty() ? reason.text() : detail));
    this.reason = reason;
    this.name = name;
    this.detail = detail;
  }

  /// Denies a broker whose name is known.
  public static DeniedException of(String name, DenyReason reason) {
    return of(name, reason, "");
  }

  /// @param detail replaces the reason's text at the bridge. The broker does not get it.
  public static DeniedException of(String name, DenyReason reason, String detail) {
    return new DeniedException("broker " + name, name, reason, detail);
  }

  /// The bridge's own explanation; empty if there is none.
  public String detail() {
    return detail;
  }

  /// Empty if the broker's name is not known.
  public String name() {
    return name;
  }

  public DenyReason reason() {
    return reason;
  }
}
