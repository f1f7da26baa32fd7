package org.beaconrelay.server.rendezvous;

/// The owner of a [WaitingEntry].
public interface Waiter {
  /// The current state of the connection. Called when a counterpart is looked for.
  Liveness liveness();

  /// The network that the link comes from. Broker links take turns by it.
  default long source() {
    return 0;
  }

  /// The link is about to be added to a table, or removed from it.
  default void beforeTableChange() {}
}
