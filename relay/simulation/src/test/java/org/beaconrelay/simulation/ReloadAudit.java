package org.beaconrelay.simulation;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.function.ToIntFunction;
import org.beaconrelay.machines.ResetReason;
import org.jspecify.annotations.Nullable;

/// Invariants 11 and 12 for one process. It keeps its own record of what each connection has to
/// expect from the reloads so far.
final class ReloadAudit {
  /// The time for the messages between a decision and the reset.
  private static final long SLACK_MS = 100;

  /// The same across a stall.
  private static final long DECISION_MS = 3_000;

  private static final long NEVER = Excuses.LASTS;

  /// A connection, from its arrival at a broker or from the connect of a bridge.
  final class Connection {
    private final Object access;
    private final Exchange exchange;
    private @Nullable ApplicationSocket socket;
    private boolean hasFailed;
    private boolean hasRoom;

    /// The end of its drain timeout.
    private long dueMs = NEVER;

    /// Whether its access came back so late that the reset can be on its way.
    private boolean wasRestoredLate;

    private Connection(Object access, Exchange exchange) {
      this.access = access;
      this.exchange = exchange;
    }

    /// It can have got its room at any time since its call, so the highest limit since then counts.
    void onRoom() {
      hasRoom = true;
      requireWithin(each -> each.common, _ -> true);
      requireWithin(this::limitIn, this::hasSameService);
    }

    private int limitIn(Limit limit) {
      return limit.ofServices.getOrDefault(service(), Integer.MAX_VALUE);
    }

    private String service() {
      return access instanceof SimService.Target target ? target.name() : "";
    }

    private boolean hasSameService(Connection other) {
      return other.service().equals(service());
    }

    private void requireWithin(ToIntFunction<Limit> value, Predicate<Connection> counts) {
      int most = highestSince(exchange.calledMs, value);
      if (connections.size() > most) {
        long open = open(counts);
        time.require(open <= most, process, "has", open, "connections at a limit of", most);
      }
    }

    /// @param opened null if the connect has failed
    void onSocket(@Nullable ApplicationSocket opened) {
      socket = opened;
      hasFailed = opened == null;
      if (dueMs <= time.nowMs()) {
        expectResetAt(time.nowMs());
      }
    }

    private boolean isOver() {
      return hasFailed || (socket != null && !socket.isOpen());
    }

    private boolean isBeingReset() {
      return socket != null && socket.isOpen() && socket.local.resetReason() != null;
    }

    private void onAccess(Predicate<Object> isGiven) {
      if (isGiven.test(access)) {
        if (dueMs != NEVER) {
          process.world.log(process, "gives a connection its access back");
        }
        wasRestoredLate |= dueMs <= time.nowMs();
        dueMs = NEVER;
      } else if (dueMs == NEVER && process.settings.drainTimeoutMs > 0) {
        dueMs = time.nowMs() + process.settings.drainTimeoutMs;
        expectResetAt(dueMs);
      }
    }

    private void expectResetAt(long ms) {
      long expectedMs = dueMs;
      time.afterUs(
          0,
          () -> latestMs(ms),
          () ->
              time.require(
                  dueMs != expectedMs || socket == null || isOver(),
                  process,
                  "lets this outlast the drain timeout:",
                  exchange));
    }
  }

  private record Limit(int common, Map<String, Integer> ofServices, long untilMs) {}

  private final SimProcess process;
  private final Timeline time;
  private final List<Connection> connections = new ArrayList<>();
  private final List<Limit> formerLimits = new ArrayList<>();
  private Limit limit = new Limit(0, Map.of(), NEVER);

  ReloadAudit(SimProcess process) {
    this.process = process;
    this.time = process.time;
  }

  /// @param access the access that it needs to go on: its listener, or the target of its service
  Connection add(Object access, Exchange exchange) {
    connections.add(new Connection(access, exchange));
    return connections.getLast();
  }

  /// @param isGiven selects the access that the process gives from now on
  void onAccess(Predicate<Object> isGiven) {
    connections.removeIf(Connection::isOver);
    connections.forEach(each -> each.onAccess(isGiven));
  }

  /// Also for the limit of the start.
  void onLimit(int common, Map<String, Integer> ofServices) {
    formerLimits.add(new Limit(limit.common, limit.ofServices, time.nowMs()));
    limit = new Limit(common, ofServices, NEVER);
  }

  private int highestSince(long ms, ToIntFunction<Limit> value) {
    return formerLimits.stream()
        .filter(former -> former.common > 0 && former.untilMs >= ms)
        .mapToInt(value)
        .reduce(value.applyAsInt(limit), Math::max);
  }

  private long open(Predicate<Connection> counts) {
    connections.removeIf(Connection::isOver);
    return connections.stream().filter(each -> each.hasRoom).filter(counts).count();
  }

  /// When a decision of this time has taken effect.
  private long latestMs(long decidedMs) {
    return Math.max(decidedMs, process.stalledUntilMs) + SLACK_MS;
  }

  /// Checks the reset that the process is just reporting.
  ///
  /// @return whether a drain timeout is its cause. Otherwise it needs one of the [Excuses].
  boolean explains(ResetReason reason) {
    Connection reset = connections.stream().filter(Connection::isBeingReset).findAny().orElse(null);
    if (reset == null) {
      return false;
    }
    time.require(
        reason != ResetReason.DISPLACED
            || open(_ -> true) <= highestSince(time.nowMs() - DECISION_MS, each -> each.common),
        process,
        "displaces this above a lower limit:",
        reset.exchange);
    boolean isDue =
        reason == ResetReason.DENIED && (reset.dueMs <= time.nowMs() || reset.wasRestoredLate);
    if (isDue) {
      process.world.log(process, "resets a connection at its drain timeout");
    }
    return isDue;
  }
}
