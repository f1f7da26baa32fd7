package org.beaconrelay.endpoint.status;

import java.time.Instant;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Supplier;
import org.beaconrelay.machines.CallerRefusal;
import org.beaconrelay.machines.Events;
import org.beaconrelay.machines.Loop;
import org.beaconrelay.machines.MoveCounters;
import org.beaconrelay.machines.ResetReason;
import org.beaconrelay.machines.Route;
import org.beaconrelay.machines.session.MemoryBudget;
import org.jspecify.annotations.Nullable;

/// Counts the events of an endpoint, remembers the last problem, and passes everything on.
///
/// **Thread:** any.
public final class EventRecord implements EndpointObserver, Events {
  private final EndpointObserver next;
  private final AtomicBoolean ready = new AtomicBoolean();
  private final LongAdder opened = new LongAdder();
  private final AtomicLongArray refused = new AtomicLongArray(CallerRefusal.values().length);
  private final AtomicLongArray resets = new AtomicLongArray(ResetReason.values().length);
  private final LongAdder outages = new LongAdder();
  private final LongAdder problems = new LongAdder();
  private final MoveCounters moves = new MoveCounters();
  private final TunnelLosses losses = new TunnelLosses(this, moves, System::nanoTime);
  private volatile EndpointStatus.@Nullable Problem last;

  public EventRecord(EndpointObserver next) {
    this.next = next;
  }

  @Override
  public void onOpened() {
    opened.increment();
  }

  @Override
  public void onRefused(CallerRefusal reason) {
    refused.incrementAndGet(reason.ordinal());
  }

  @Override
  public void onReset(ResetReason reason) {
    resets.incrementAndGet(reason.ordinal());
  }

  @Override
  public void onTunnelLost(Loop loop, Route route, String why) {
    losses.onLost(loop, route, why);
  }

  @Override
  public MoveCounters moves() {
    return moves;
  }

  public TunnelLosses losses() {
    return losses;
  }

  /// Passes on the first call only.
  @Override
  public void onReady() {
    if (ready.compareAndSet(false, true)) {
      next.onReady();
    }
  }

  @Override
  public void onChange(boolean isLost, String change) {
    if (isLost) {
      outages.increment();
      remember(change);
    }
    next.onChange(isLost, change);
  }

  /// Open connections wait for another tunnel. This does not count as an outage.
  void onInterruption(String change) {
    remember(change);
    next.onChange(true, change);
  }

  @Override
  public void onProblem(String problem) {
    remember(problem);
    next.onProblem(problem);
  }

  @Override
  public void onDecision(Supplier<String> decision) {
    next.onDecision(decision);
  }

  private void remember(String problem) {
    problems.increment();
    last = new EndpointStatus.Problem(Instant.now(), problem);
  }

  public long outages() {
    return outages.sum();
  }

  public long problems() {
    return problems.sum();
  }

  public EndpointStatus.@Nullable Problem last() {
    return last;
  }

  /// @param open number of sessions
  public EndpointStatus.Sessions sessions(
      int open, MemoryBudget memory, long nowMs, List<EndpointStatus.RoundTrip> roundTrips) {
    return new EndpointStatus.Sessions(
        open,
        moves.completed(),
        moves.longestPauseMs(),
        memory.heldBytes(),
        memory.limitBytes(),
        memory.drops(),
        memory.creditWaits().totalMs(nowMs),
        roundTrips);
  }

  public EndpointStatus.Connections connections(
      int open, int waiting, int limit, Map<String, Integer> serviceLimits) {
    return new EndpointStatus.Connections(
        open,
        waiting,
        limit,
        serviceLimits,
        opened.sum(),
        totals(CallerRefusal.class, refused),
        totals(ResetReason.class, resets));
  }

  private static <R extends Enum<R>> Map<R, Long> totals(Class<R> reasons, AtomicLongArray counts) {
    Map<R, Long> totals = new EnumMap<>(reasons);
    for (R reason : reasons.getEnumConstants()) {
      totals.put(reason, counts.get(reason.ordinal()));
    }
    return totals;
  }
}
