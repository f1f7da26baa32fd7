package org.beaconrelay.server.splice;

/// The pumps that can continue, but must yield to others first; and the budget of a round, which is
/// what a shard moves before it polls its descriptors again.
///
/// All pumps share the budget of a round. So however many bulk flows there are, a new message waits
/// for about one round, plus [#MIN_FILL_BYTES] of every flow that is ready.
///
/// **Thread:** data plane, shard-confined.
public final class RunQueue {
  /// About half a millisecond of work, which is many times the cost of a poll.
  static final int ROUND_BYTES = 1 << 20;

  /// What a pump may move even when the budget is spent: it may be a message.
  static final int MIN_FILL_BYTES = 64 << 10;

  private final Runnable request;
  private final PumpQueue queue = new PumpQueue();
  private long leftBytes = ROUND_BYTES;
  private boolean requested;

  /// @param request makes the event loop call [#run] after its next poll
  public RunQueue(Runnable request) {
    this.request = request;
  }

  void add(Pump pump) {
    queue.add(pump);
    requestRun();
  }

  private void requestRun() {
    if (!requested) {
      requested = true;
      request.run();
    }
  }

  /// The maximum size of the next fill.
  int fillBytes() {
    return (int) Math.max(MIN_FILL_BYTES, leftBytes);
  }

  void taken(int bytes) {
    leftBytes -= bytes;
  }

  /// Whether the budget is spent. Then a pump that has moved bytes must yield.
  boolean isRoundFinished() {
    return leftBytes <= 0;
  }

  /// The loop polls again, so a new round begins, unless queued pumps begin it with [#run].
  /// Otherwise the rest of an old budget would split the next fill.
  void onPoll() {
    if (!requested) {
      leftBytes = ROUND_BYTES;
    }
  }

  /// Begins a round: resumes the pumps that are queued now while the budget lasts. The others, and
  /// those that queue again, have to wait for the next round.
  ///
  /// @param nowNs the clock
  public void run(long nowNs) {
    requested = false;
    leftBytes = ROUND_BYTES;
    for (int queued = queue.size(); queued > 0 && !isRoundFinished(); queued--) {
      Pump pump = queue.poll();
      if (pump == null) {
        return; // a resumed pump has closed others
      }
      pump.splice.resume(nowNs);
    }
    if (!queue.isEmpty()) {
      requestRun();
    }
  }
}
