package org.beaconrelay.endpoint;

import java.time.Duration;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Limits the number of concurrent connections of an endpoint. Further ones wait until another one
/// has ended, and enter in the order in which their threads call [#enter].
///
/// **Thread:** any.
final class ConnectionLimit {
  /// The connections that can wait at the same time; further ones are refused at once. Each needs a
  /// file descriptor, and has no buffer.
  static final int MAX_WAITING = 1_024;

  static final String ADVICE = "Raise --max-connections if you need more";

  private final int limit;
  private final Duration waitTimeout;
  private final EventRecord events;
  private final Semaphore room;
  private final Semaphore waitingRoom = new Semaphore(MAX_WAITING);

  ConnectionLimit(int limit, Duration waitTimeout, EventRecord events) {
    this.limit = limit;
    this.waitTimeout = waitTimeout;
    this.events = events;
    this.room = new Semaphore(limit, true);
  }

  int open() {
    return limit - room.availablePermits();
  }

  int waiting() {
    return MAX_WAITING - waitingRoom.availablePermits();
  }

  /// Lets a connection in if there is room, and no other one waits.
  boolean tryEnter() {
    return !room.hasQueuedThreads() && room.tryAcquire();
  }

  /// Lets a connection in as soon as there is room. Blocks.
  ///
  /// @return null if it is within the limit, otherwise why not
  @Nullable String enter() throws InterruptedException {
    if (tryEnter()) {
      return null;
    }
    if (!waitingRoom.tryAcquire()) {
      return "%d others wait already".formatted(MAX_WAITING);
    }
    try {
      events.onProblem("%d connections are open, so others wait. %s".formatted(limit, ADVICE));
      return room.tryAcquire(waitTimeout.toMillis(), TimeUnit.MILLISECONDS)
          ? null
          : "it has waited %d s".formatted(waitTimeout.toSeconds());
    } finally {
      waitingRoom.release();
    }
  }

  /// A connection that was let in has ended.
  void leave() {
    room.release();
  }
}
