package org.beaconrelay.server.splice;

/// The pumps that can continue, but must yield to others first; and the budget of a round, which is
/// the bytes that a shard moves before it polls its descriptors again.
///
/// All pumps share the budget of a round. So however many bulk flows there are, a new message waits
/// for about one round, plus [#MIN_FILL_BYTES] of every flow that is ready. Queued pumps get about
/// as much time as other flows have taken meanwhile, so that many messages cannot starve them.
///
/// **Thread:** data plane, shard-confined.
public final class RunQueue {
  /// About half a millisecond of work, which is many times the cost of a poll.
  static final int ROUND_BYTES = 1 << 20;

  /// The bytes that a pump may move even when the budget is spent: they may be a message.
  static final int MIN_FILL_BYTES = 64 << 10;

  /// Moving so many bytes in bulk takes about as long as one message.
  static final int FILL_COST_BYTES = 16 << 10;

  private final Runnable request;
  private final PumpQueue queue = new PumpQueue();
  private long leftBytes = ROUND_BYTES;
  private long overtakingFills;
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
    return Math.clamp(leftBytes, MIN_FILL_BYTES, ROUND_BYTES);
  }

  void taken(int bytes) {
    leftBytes -= bytes;
    if (requested) {
      overtakingFills++;
    }
  }

  /// Whether the budget is spent. Then a pump that has moved bytes must yield.
  boolean isRoundFinished() {
    return leftBytes <= 0;
  }

  /// Renews the budget before a poll, because a small rest of the old one would split the next
  /// fill. If pumps are queued, [#run] renews it instead, so that they come first.
  void onPoll() {
    if (!requested) {
      leftBytes = ROUND_BYTES;
    }
  }

  /// Begins a round: resumes the pumps that are queued now while the budget lasts. The others, and
  /// the pumps that queue again, have to wait for the next round.
  ///
  /// @param nowNs the clock
  public void run(long nowNs) {
    requested = false;
    leftBytes = ROUND_BYTES + overtakingFills * FILL_COST_BYTES;
    overtakingFills = 0;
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
