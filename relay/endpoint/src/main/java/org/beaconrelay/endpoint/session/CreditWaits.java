package org.beaconrelay.endpoint.session;

import java.util.function.LongSupplier;

/// Adds up how long the connections of a process could not be read for lack of credit. Waits that
/// have not ended count too.
///
/// **Thread:** any.
public final class CreditWaits {
  private int waiting;

  /// The times at which waits have ended, minus the times at which waits have begun.
  private long balanceMs;

  /// @param change 1 if a wait begins, -1 if it ends
  synchronized void add(int change, long nowMs) {
    waiting += change;
    balanceMs -= change * nowMs;
  }

  public synchronized long totalMs(LongSupplier nowMs) {
    return balanceMs + waiting * nowMs.getAsLong();
  }
}
