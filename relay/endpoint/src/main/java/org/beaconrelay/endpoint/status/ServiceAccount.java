package org.beaconrelay.endpoint.status;

import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;

/// The traffic of one service, and how it answers.
///
/// **Thread:** any.
final class ServiceAccount extends Account {
  final Set<ConnectionMeter> connections = ConcurrentHashMap.newKeySet();
  final TimeHistogram.Recorder connect = new TimeHistogram.Recorder();
  private final TimeHistogram.Recorder firstByte = new TimeHistogram.Recorder();
  private final AtomicLong lastByteNs = new AtomicLong(Traffic.NO_TIME);
  private final AtomicLong unanswered = new AtomicLong();
  private final AtomicLong longestAnsweredNs = new AtomicLong(Traffic.NO_TIME);

  private final AtomicBoolean isInMetrics = new AtomicBoolean();

  /// Whether a reload has removed the service.
  volatile boolean isFormer;

  ServiceAccount(String name) {
    super(name);
  }

  /// @return whether the metrics have shown it before
  boolean showInMetrics() {
    return isInMetrics.getAndSet(true);
  }

  /// The service has sent bytes.
  void onSent(int bytes, long nowNs) {
    fromServiceBytes.addAndGet(bytes);
    lastByteNs.lazySet(nowNs);
    unanswered.lazySet(0);
  }

  void onAnswered(long waitedNs) {
    firstByte.record(waitedNs);
    longestAnsweredNs.accumulateAndGet(waitedNs, Math::max);
  }

  void onUnanswered() {
    unanswered.incrementAndGet();
  }

  Traffic.ServiceRow read(long nowNs) {
    int waiting = 0;
    long oldestMs = 0;
    long oldestRequestMs = 0;
    for (ConnectionMeter connection : connections) {
      long waitedMs = connection.waitedMs(nowNs);
      waiting += waitedMs == Traffic.NO_TIME ? 0 : 1;
      oldestMs = Math.max(oldestMs, waitedMs);
      oldestRequestMs = Math.max(oldestRequestMs, connection.requestAgeMs(nowNs));
    }
    long longestNs = longestAnsweredNs.get();
    return new Traffic.ServiceRow(
        name,
        counts(),
        open.get(),
        connect.read(),
        firstByte.read(),
        new Traffic.Waits(
            waiting,
            oldestMs,
            Traffic.orNull(ConnectionMeter.msSince(lastByteNs.get(), nowNs)),
            isFormer ? 0 : unanswered.get(), // no answer could ever end its alert
            longestNs == Traffic.NO_TIME ? null : TimeUnit.NANOSECONDS.toMillis(longestNs),
            oldestRequestMs));
  }
}
