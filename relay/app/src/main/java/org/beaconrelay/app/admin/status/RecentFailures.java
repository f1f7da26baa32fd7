package org.beaconrelay.app.admin.status;

import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.function.ToLongFunction;
import org.beaconrelay.server.link.CloseReason;

/// How many links have failed within the last hour, and when the last one did, by close reason. It
/// knows no link, only the relay's counters.
///
/// **Thread:** any.
public final class RecentFailures {
  private static final int MINUTES = 60;
  private static final long MINUTE_MS = 60_000;

  private final ToLongFunction<CloseReason> counts;
  private final InstantSource clock;
  private final Map<CloseReason, History> histories = new EnumMap<>(CloseReason.class);

  /// The step that has failed.
  public enum Kind {
    HANDSHAKE,
    LIMIT
  }

  /// An element of `failures` in `/status`.
  ///
  /// @param lastHour the number of links
  /// @param last when the last one failed, in milliseconds since 1970
  public record Failure(CloseReason reason, Kind kind, long lastHour, long last) {}

  private static final class History {
    private final Kind kind;
    private final long[] perMinute = new long[MINUTES];
    private long minute;
    private long counted;
    private long lastMs;

    private History(Kind kind) {
      this.kind = kind;
    }

    private void add(long count, long nowMs) {
      long now = nowMs / MINUTE_MS;
      for (long next = Math.max(minute + 1, now - MINUTES + 1); next <= now; next++) {
        perMinute[(int) (next % MINUTES)] = 0;
      }
      minute = now;
      if (count > counted) {
        perMinute[(int) (now % MINUTES)] += count - counted;
        counted = count;
        lastMs = nowMs;
      }
    }
  }

  /// @param counts the number of links that were closed for a reason
  public RecentFailures(ToLongFunction<CloseReason> counts, InstantSource clock) {
    this.counts = counts;
    this.clock = clock;
    for (CloseReason reason : CloseReason.values()) {
      switch (reason) {
        case TLS_FAILED,
            BAD_PROXY_HEADER,
            MALFORMED,
            UNSUPPORTED_VERSION,
            BAD_ROLE,
            BAD_FLAGS,
            PROOF_REQUIRED,
            PROOF_INVALID,
            NOT_ALLOWED,
            TUNNEL_UNSUPPORTED,
            HANDSHAKE_TIMEOUT ->
            histories.put(reason, new History(Kind.HANDSHAKE));
        case HASH_LIMIT, ADDRESS_LIMIT, RATE_LIMITED, RELAY_FULL ->
            histories.put(reason, new History(Kind.LIMIT));
        case COMPLETED,
            UNANNOUNCED,
            WITHDRAWN,
            LISTED,
            RESET,
            SILENT,
            FAILED,
            COUNTERPART_LOST,
            IDLE_TIMEOUT,
            HALF_CLOSE_TIMEOUT,
            STOPPED,
            BUG,
            WAIT_TIMEOUT,
            DRAINING -> {} // no failure, or shown elsewhere
      }
    }
  }

  /// The failures of the last hour. Call it regularly: the time of a failure is the time of the
  /// call that notices it.
  public synchronized List<Failure> lastHour() {
    long nowMs = clock.millis();
    List<Failure> failures = new ArrayList<>();
    histories.forEach(
        (reason, history) -> {
          history.add(counts.applyAsLong(reason), nowMs);
          long sum = Arrays.stream(history.perMinute).sum();
          if (sum > 0) {
            failures.add(new Failure(reason, history.kind, sum, history.lastMs));
          }
        });
    return failures;
  }
}
