package org.beaconrelay.endpoint.broker.plan;

import java.util.List;
import java.util.function.LongUnaryOperator;
import java.util.random.RandomGenerator;
import org.beaconrelay.endpoint.machine.Alarm;
import org.beaconrelay.endpoint.machine.Timeouts;

/// Spreads the dials that nothing waits for over the time that the bridges ask for. A restart makes
/// all brokers want them at the same moment. They would then take the processors of relay and
/// bridge from the brokers that have no tunnel at all.
///
/// **Thread:** the loop of the plan.
final class Pace {
  /// After an overload, a broker multiplies the spread by this factor. A restart causes several
  /// dials for each broker, which can be too many for a small host even with the usual spread.
  private static final int OVERLOAD_FACTOR = 4;

  private final RandomGenerator random;
  private final Alarm alarm;
  private volatile long spreadMs;
  private long overloadedUntilMs = Alarm.LONG_AGO;
  private long hurriedUntilMs = Alarm.LONG_AGO;
  private long foundUntilMs = Alarm.LONG_AGO;

  /// @param alarm makes the plan reconcile
  Pace(RandomGenerator random, Alarm alarm) {
    this.random = random;
    this.alarm = alarm;
  }

  /// Without any tunnel, the last wish of the bridges still holds: their other brokers are there.
  void onReports(List<BridgeReport> bridges) {
    spreadMs =
        bridges.stream()
            .filter(bridge -> bridge.tunnels() > 0)
            .mapToLong(bridge -> bridge.fleet().spreadMs())
            .max()
            .orElse(spreadMs);
  }

  /// 0 if the bridges have few brokers.
  long spreadMs() {
    return spreadMs;
  }

  /// Whether the bridges have many brokers. Any thread.
  boolean isOfFleet() {
    return spreadMs > 0;
  }

  /// The time over which a fleet spreads work that costs several dials. Any thread.
  long widestSpreadMs() {
    return Math.min(OVERLOAD_FACTOR * spreadMs, Timeouts.MAX_SPREAD_MS);
  }

  /// A dial has met a queue, or a slow handshake.
  void onOverload(long nowMs) {
    overloadedUntilMs = nowMs + spreadMs;
  }

  /// The longest time that a new dial can wait for its turn.
  long longestWaitMs(long nowMs) {
    return nowMs < overloadedUntilMs ? widestSpreadMs() : spreadMs;
  }

  /// The bridges that the broker has do not serve its callers, so it needs another one.
  void hurry(long nowMs) {
    hurriedUntilMs = nowMs + Timeouts.TURN_MS;
  }

  boolean isHurried(long nowMs) {
    return nowMs < hurriedUntilMs;
  }

  /// A list has named a new bridge. The list has had its turn, so the dial needs no further one.
  void onBridgeFound(long nowMs) {
    foundUntilMs = nowMs + Timeouts.TURN_MS;
  }

  /// Whether a further bridge may be dialled without a turn.
  boolean allowsFurtherBridge(long nowMs) {
    return isHurried(nowMs) || nowMs < foundUntilMs;
  }

  Turn newTurn() {
    return new Turn(nowMs -> random.nextLong(longestWaitMs(nowMs)));
  }

  /// For dials that only seek an improvement. They come after all others, and more slowly.
  Turn newLateTurn() {
    return new Turn(
        _ -> random.nextLong(widestSpreadMs(), (1 + OVERLOAD_FACTOR) * widestSpreadMs()));
  }

  /// The time in which dials of one kind may begin.
  final class Turn {
    private final LongUnaryOperator waitMs;
    private long beginMs = Alarm.LONG_AGO;

    /// @param waitMs takes the current time, and returns how long the next dial waits
    private Turn(LongUnaryOperator waitMs) {
      this.waitMs = waitMs;
    }

    /// Ask only while a dial is wanted: the wait begins with the first question.
    boolean hasCome(long nowMs) {
      if (!isOfFleet()) {
        return true;
      }
      if (nowMs >= beginMs + Timeouts.TURN_MS) {
        beginMs = nowMs + waitMs.applyAsLong(nowMs);
      }
      alarm.addDeadline(nowMs < beginMs ? beginMs : Alarm.NEVER);
      return nowMs >= beginMs;
    }

    void end() {
      beginMs = Alarm.LONG_AGO;
    }
  }
}
