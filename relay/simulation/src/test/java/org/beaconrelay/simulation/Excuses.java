package org.beaconrelay.simulation;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.beaconrelay.machines.CallerRefusal;
import org.beaconrelay.machines.ResetReason;
import org.jspecify.annotations.Nullable;

/// The resets, refusals and tunnel errors that the manual allows after the faults of a world. Any
/// other one breaks invariant 2.
///
/// An excuse concerns certain processes. It ends a fixed time after its cause. If an outage begins
/// before that, the time starts again at the end of the outage.
final class Excuses {
  /// The end of a cause that still lasts.
  static final long LASTS = 1L << 60;

  /// The failures that some processes may show because of one cause.
  static final class Excuse {
    private final Predicate<SimProcess> concerns;
    private final LongSupplier causeEndMs;
    private final long graceMs;
    private final Set<Enum<?>> reasons = new HashSet<>();
    private final List<String> tunnelProblems = new ArrayList<>();
    private @Nullable String service;

    private Excuse(Predicate<SimProcess> concerns, LongSupplier causeEndMs, long graceMs) {
      this.concerns = concerns;
      this.causeEndMs = causeEndMs;
      this.graceMs = graceMs;
    }

    /// Limits it to the refusal of those who call this service before the excuse ends.
    Excuse onlyForCallersOf(String wanted) {
      service = wanted;
      return this;
    }

    Excuse allow(ResetReason... resets) {
      reasons.addAll(List.of(resets));
      return this;
    }

    Excuse allow(CallerRefusal... refusals) {
      reasons.addAll(List.of(refusals));
      return this;
    }

    /// Allows an endpoint to end a tunnel for a reason with this text.
    Excuse allowEndOfTunnel(String text) {
      tunnelProblems.add(text);
      return this;
    }
  }

  private record Outage(Predicate<SimProcess> concerns, long startMs, long endMs) {}

  private final Timeline time;
  private final List<Excuse> all = new ArrayList<>();
  private final List<Outage> outages = new ArrayList<>();

  Excuses(Timeline time) {
    this.time = time;
  }

  /// Adds an excuse that begins now.
  ///
  /// @param causeEndMs when its cause ends; [#LASTS] until that is known
  /// @param graceMs how long the consequences can take after that
  Excuse add(Predicate<SimProcess> concerns, LongSupplier causeEndMs, long graceMs) {
    all.add(new Excuse(concerns, causeEndMs, graceMs));
    return all.getLast();
  }

  Excuse add(Predicate<SimProcess> concerns, long causeEndMs, long graceMs) {
    return add(concerns, () -> causeEndMs, graceMs);
  }

  /// Until this time, these processes may not reach their peers. That excuses nothing by itself.
  void addOutage(Predicate<SimProcess> concerns, long endMs) {
    outages.add(new Outage(concerns, time.nowMs(), endMs));
  }

  // ---- for scripted tests, which assert themselves who fails and when

  void allow(ResetReason... reasons) {
    always().allow(reasons);
  }

  void allow(CallerRefusal... reasons) {
    always().allow(reasons);
  }

  void allowEndOfTunnel(String text) {
    always().allowEndOfTunnel(text);
  }

  void allowAll() {
    always().allow(ResetReason.values()).allow(CallerRefusal.values()).allowEndOfTunnel("");
  }

  private Excuse always() {
    return add(_ -> true, LASTS, 0);
  }

  // ---- checks

  void checkReset(SimProcess by, ResetReason reason) {
    time.require(
        has(by, excuse -> excuse.reasons.contains(reason)),
        by,
        "resets a connection without cause:",
        reason);
  }

  void checkRefusal(SimProcess by, CallerRefusal reason, Exchange of) {
    time.require(
        has(by, excuse -> excuse.service == null && excuse.reasons.contains(reason))
            || hasAt(
                of.calledMs,
                by,
                excuse -> of.wanted.equals(excuse.service) && excuse.reasons.contains(reason)),
        by,
        "refuses a caller without cause:",
        reason,
        "for \"%s\", called at %d ms".formatted(of.wanted, of.calledMs));
  }

  /// No honest peer breaks the protocol.
  void checkProblem(SimProcess by, String problem) {
    time.require(
        !problem.startsWith("ended a tunnel")
            || has(by, excuse -> excuse.tunnelProblems.stream().anyMatch(problem::contains)),
        by,
        problem);
  }

  private boolean has(SimProcess by, Predicate<Excuse> fits) {
    return hasAt(time.nowMs(), by, fits);
  }

  private boolean hasAt(long ms, SimProcess by, Predicate<Excuse> fits) {
    return all.stream()
        .anyMatch(
            excuse -> fits.test(excuse) && excuse.concerns.test(by) && ms <= endMs(excuse, by));
  }

  private long endMs(Excuse excuse, SimProcess of) {
    long endMs = excuse.causeEndMs.getAsLong() + excuse.graceMs;
    for (Outage outage : outages) {
      if (outage.startMs <= endMs && outage.concerns.test(of)) {
        endMs = Math.max(endMs, outage.endMs + excuse.graceMs);
      }
    }
    return endMs;
  }
}
