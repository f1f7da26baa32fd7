package org.beaconrelay.machines;

import java.time.Duration;
import java.util.random.RandomGenerator;
import org.beaconrelay.client.RejectedException;
import org.beaconrelay.protocol.RejectReason;
import org.jspecify.annotations.Nullable;

/// An exponential backoff: the delay before the next attempt doubles with each failure, up to a
/// limit. Jitter keeps the endpoints of a relay that was down from reconnecting all at once.
///
/// **Thread:** confined to one at a time.
public final class Backoff {
  /// Short enough that a caller hardly notices one failed attempt, but no busy loop.
  static final Duration FIRST = Duration.ofMillis(100);

  /// Short, so that endpoints find a restarted relay within about a second.
  static final Duration MAX = Duration.ofSeconds(1);

  /// The delay after a rejection that will not change until an operator changes something.
  static final Duration AFTER_FINAL_REJECTION = Duration.ofMinutes(1);

  /// The longest delay that a relay can request, so that a wrong value keeps no endpoint away.
  static final Duration MAX_REQUESTED = Duration.ofMinutes(5);

  /// Null for no jitter.
  private final @Nullable RandomGenerator random;

  private final Duration first;
  private final Duration max;
  private Duration next;

  /// For the attempts to reach a relay.
  public Backoff(RandomGenerator random) {
    this(random, FIRST, MAX);
  }

  /// Without jitter, for the requests of a bridge to its store: a few bridges cannot overload it.
  public Backoff(Duration first, Duration max) {
    this(null, first, max);
  }

  public Backoff(@Nullable RandomGenerator random, Duration first, Duration max) {
    this.random = random;
    this.first = first;
    this.max = max;
    this.next = first;
  }

  /// Returns the delay after a failed attempt. Half of it is random.
  public Duration afterFailure() {
    long halfMs = next.toMillis() / 2;
    next = min(next.plus(next), max); // multipliedBy would load BigDecimal at a broker's start
    return Duration.ofMillis(halfMs + upTo(halfMs));
  }

  /// @param lasted duration of the attempt; after a long one the delay starts again at its minimum
  public Duration afterFailure(Duration lasted) {
    if (lasted.compareTo(max) > 0) {
      next = first;
    }
    return afterFailure();
  }

  /// Skips the delays that are shorter than this.
  public void raiseTo(Duration delay) {
    next = next.compareTo(delay) < 0 ? delay : next;
  }

  /// Resets the delay after a successful attempt.
  public void afterSuccess() {
    next = first;
  }

  /// Returns the delay after a rejection.
  ///
  /// @return the time that the relay requested, within limits, plus up to half of it at random. The
  ///   first attempt after DRAINING comes sooner.
  public Duration afterRejection(RejectedException rejected) {
    if (rejected.reason() == RejectReason.DRAINING && next.equals(first)) {
      return afterFailure(); // the same address can lead to the next relay at once
    }
    Duration asked =
        rejected.retryAfterS() == 0
            ? AFTER_FINAL_REJECTION
            : min(Duration.ofSeconds(rejected.retryAfterS()), MAX_REQUESTED);
    return asked.plusMillis(upTo(asked.toMillis() / 2));
  }

  private long upTo(long ms) {
    return random == null ? ms : random.nextLong(ms + 1);
  }

  private static Duration min(Duration one, Duration other) {
    return one.compareTo(other) < 0 ? one : other;
  }
}
