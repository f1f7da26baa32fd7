package org.beaconrelay.server.teams;

/// Bytes that a relay has delivered to its own endpoints. Bytes that it has passed to another
/// replica count there, so the figures of replicas add up.
public record Bytes(long toBrokers, long toBridges) {
  public static final Bytes NONE = new Bytes(0, 0);

  public Bytes plus(Bytes other) {
    return new Bytes(toBrokers + other.toBrokers, toBridges + other.toBridges);
  }

  public Bytes minus(Bytes other) {
    return new Bytes(toBrokers - other.toBrokers, toBridges - other.toBridges);
  }
}
