package org.beaconrelay.app.log;

import java.util.HashMap;
import java.util.Map;

/// Limits the lines that one broker can cause without getting a connection, and counts the others.
///
/// **Thread:** any; no method waits for I/O.
final class RefusalLimit {
  static final int PER_INTERVAL = 100;
  static final long INTERVAL_MS = 60_000;

  /// Further brokers share one count, under an empty name.
  private static final int MAX_BROKERS = 4_096;

  private final Map<String, Long> counts = new HashMap<>();
  private long begunMs;

  /// Counts a line, and returns whether it may be written.
  synchronized boolean take(String broker) {
    String key = counts.size() < MAX_BROKERS || counts.containsKey(broker) ? broker : "";
    return counts.merge(key, 1L, Long::sum) <= PER_INTERVAL;
  }

  /// Begins another interval if this one is over, or the clock has gone back.
  ///
  /// @return the lines that were not written in it, by broker
  synchronized Map<String, Long> takeDue(long nowMs) {
    Map<String, Long> omitted = new HashMap<>();
    if (nowMs < begunMs || nowMs - begunMs >= INTERVAL_MS) {
      counts.forEach(
          (broker, count) -> {
            if (count > PER_INTERVAL) {
              omitted.put(broker, count - PER_INTERVAL);
            }
          });
      counts.clear();
      begunMs = nowMs;
    }
    return omitted;
  }

  synchronized int held() {
    return (int) counts.values().stream().filter(count -> count > PER_INTERVAL).count();
  }
}
