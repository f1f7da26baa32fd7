package org.beaconrelay.server.splice;

/// The pumps that wait for a shorter send queue while pipes are scarce. No event reports that, so
/// one timer resumes them all after about a millisecond.
///
/// **Thread:** data plane, shard-confined.
public final class PauseQueue {
  private final Runnable request;
  private final PumpQueue queue = new PumpQueue();

  /// @param request schedules a call of [#resumeAll]
  public PauseQueue(Runnable request) {
    this.request = request;
  }

  /// Pauses a pump.
  void add(Pump pump) {
    if (queue.isEmpty()) {
      request.run();
    }
    queue.add(pump);
  }

  /// Resumes all paused pumps.
  ///
  /// @param runQueue takes the resumed pumps
  public void resumeAll(RunQueue runQueue) {
    for (Pump pump = queue.poll(); pump != null; pump = queue.poll()) {
      runQueue.add(pump);
    }
  }
}
