package org.beaconrelay.server.admission;

/// A token bucket that holds the tokens of one second. Its whole state is one timestamp, the time
/// at which it is full again (the generic cell rate algorithm of ITU-T I.371), so no timer has to
/// refill it.
///
/// **Thread:** immutable.
///
/// @param perSecond tokens per second, and capacity; [#OFF] = unlimited
record PerSecondLimit(int perSecond) {
  static final int OFF = Integer.MAX_VALUE;

  private static final long SECOND_NS = 1_000_000_000L;

  /// Whether a token is available.
  ///
  /// @param fullNs the time at which the bucket is full, by the clock of `nowNs`
  boolean has(long fullNs, long nowNs) {
    return perSecond == OFF || afterTaking(fullNs, nowNs) - nowNs <= SECOND_NS;
  }

  /// The time at which the bucket is full again after one token is taken.
  long afterTaking(long fullNs, long nowNs) {
    return perSecond == OFF ? nowNs : Math.max(fullNs - nowNs, 0) + nowNs + SECOND_NS / perSecond;
  }

  /// The same after one token is returned. A full bucket does not get fuller by that.
  ///
  /// @param ageNs the time since the token was taken. After a second the bucket has replaced it; to
  ///   accept it then would let a source hoard tokens for a larger burst
  long afterReturning(long fullNs, long ageNs) {
    return perSecond == OFF || ageNs >= SECOND_NS ? fullNs : fullNs - SECOND_NS / perSecond;
  }
}
