package org.beaconrelay.testing;

/// Host names whose lookup does not depend on the host's name servers.
public final class TestHostNames {
  /// A label of more than 63 characters fits into no query, so its lookup fails at once.
  public static final String UNKNOWN = "a".repeat(64) + ".invalid";

  private TestHostNames() {}
}
