package org.beaconrelay.app.commands.relay;

import java.time.Duration;
import java.util.EnumMap;
import java.util.Map;
import java.util.StringJoiner;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.ToLongFunction;
import org.beaconrelay.base.text.Enums;
import org.beaconrelay.base.threads.Failures;
import org.beaconrelay.base.threads.Waits;
import org.beaconrelay.server.admission.LinkRefusal;

/// The warning that says how many links each limit has rejected. It comes the first time within
/// seconds, then at most once per minute. The line contains no addresses.
///
/// **Thread:** its own after [#start]; any for [#tellRest].
final class RefusalSummary {
  private static final Duration CHECK_INTERVAL = Duration.ofSeconds(2);
  private static final long INTERVAL_NS = Duration.ofMinutes(1).toNanos();

  private final ToLongFunction<LinkRefusal> counts;
  private final LongSupplier untold;
  private final Consumer<String> reporter;
  private final LongSupplier clockNs;
  private final Map<LinkRefusal, Long> reported = new EnumMap<>(LinkRefusal.class);
  private long reportedWithoutReply;
  private long reportedNs;
  private long periodStartNs;

  /// @param untold the number of refused links that got no reply
  RefusalSummary(
      ToLongFunction<LinkRefusal> counts,
      LongSupplier untold,
      Consumer<String> reporter,
      LongSupplier clockNs) {
    this.counts = counts;
    this.untold = untold;
    this.reporter = reporter;
    this.clockNs = clockNs;
    this.periodStartNs = clockNs.getAsLong();
    this.reportedNs = periodStartNs - INTERVAL_NS;
  }

  /// Starts a thread that checks every few seconds, until the process ends.
  void start() {
    Failures.startDaemon("beacon-refusals", this::checkRegularly);
  }

  private void checkRegularly() {
    while (Waits.sleep(CHECK_INTERVAL)) {
      look();
    }
  }

  /// Reports new rejections, unless the last report is less than a minute old.
  synchronized void look() {
    long nowNs = clockNs.getAsLong();
    if (unreportedCount() == 0) {
      periodStartNs = nowNs;
    } else if (nowNs - reportedNs >= INTERVAL_NS) {
      report(nowNs);
    }
  }

  /// Reports the rest, because the process ends.
  synchronized void tellRest() {
    if (unreportedCount() > 0) {
      report(clockNs.getAsLong());
    }
  }

  private long unreportedCount() {
    long unreported = 0;
    for (LinkRefusal refusal : LinkRefusal.values()) {
      unreported += newCount(refusal);
    }
    return unreported;
  }

  private long newCount(LinkRefusal refusal) {
    return counts.applyAsLong(refusal) - reported.getOrDefault(refusal, 0L);
  }

  private void report(long nowNs) {
    StringJoiner parts = new StringJoiner(", ");
    for (LinkRefusal refusal : LinkRefusal.values()) {
      long count = newCount(refusal);
      if (count > 0) {
        parts.add("%d by %s".formatted(count, label(refusal)));
        reported.merge(refusal, count, Long::sum);
      }
    }
    long withoutReply = untold.getAsLong();
    if (withoutReply > reportedWithoutReply) {
      parts.add("%d of them without a reply".formatted(withoutReply - reportedWithoutReply));
      reportedWithoutReply = withoutReply;
    }
    long seconds = Math.max(1, Duration.ofNanos(nowNs - periodStartNs).toSeconds());
    reporter.accept("links rejected in %ds: %s".formatted(seconds, parts));
    reportedNs = nowNs;
    periodStartNs = nowNs;
  }

  /// The name of the option that is the cause.
  static String label(LinkRefusal refusal) {
    return Enums.word(refusal).replace('_', '-');
  }
}
