package org.beaconrelay.app.log;

import java.io.IOException;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayDeque;
import java.util.HexFormat;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Queue;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Supplier;
import org.beaconrelay.app.log.Totals.Counts;
import org.beaconrelay.server.teams.Bytes;
import org.beaconrelay.server.teams.DeliveredBytes;

/// Writes the [Totals] of a relay: at its start, after each minute in which bytes moved, at the end
/// of each day, and at its stop. It reads counters, so its cost does not depend on the number of
/// pairs.
///
/// A line that cannot be written is not lost: the next one covers its period too.
///
/// **Thread:** the [LogWriter]'s; [#onClosed] and [#onReplaced] on any.
final class TotalsWriter {
  private static final long MINUTE_MS = Duration.ofMinutes(1).toMillis();
  private static final long DAY_MS = Duration.ofDays(1).toMillis();

  /// How long after midnight the counters may still be booked to the day before. After that, the
  /// line spans midnight, and a report marks both days as incomplete.
  private static final long MAX_LATE_MS = 10_000;

  /// Limits the memory while nothing can be written. Further days become one period.
  static final int MAX_UNWRITTEN_DAYS = 7;

  /// The counts of a period that are not written yet.
  private static final class Period {
    private final NavigableMap<String, Bytes> teams = new TreeMap<>();
    private Bytes unnamed = Bytes.NONE;
    private long openedMs;
    private long closedMs;
    private long links;

    private Period(long openedMs) {
      this.openedMs = openedMs;
    }

    private boolean hasBytes() {
      return !unnamed.equals(Bytes.NONE) || !teams.isEmpty();
    }
  }

  private final Supplier<DeliveredBytes> delivered;
  private final boolean writesNames;
  private final InstantSource clock;
  private final LogProblems problems;
  private final String run = HexFormat.of().toHexDigits(new SecureRandom().nextLong());

  /// Links that are in no line yet, by the day in their record.
  private final Map<Long, LongAdder> linksByDay = new ConcurrentHashMap<>();

  /// The last periods of days that are over, until they are written.
  private final Queue<Period> endsOfDays = new ArrayDeque<>();

  /// Whether this process has written its start line; the line for the end of a day is none. The
  /// start line is newer than all lines of the previous process, so a report notices when the
  /// retention has removed these lines.
  private boolean hasBegun;

  private volatile long replacedMs;
  private long sequence;
  private Period current;
  private long doneMinute = Long.MIN_VALUE;
  private long failingSinceMs = Long.MAX_VALUE;

  /// @param delivered returns the bytes since its last call
  TotalsWriter(
      Supplier<DeliveredBytes> delivered,
      boolean writesNames,
      InstantSource clock,
      LogProblems problems) {
    this.delivered = delivered;
    this.writesNames = writesNames;
    this.clock = clock;
    this.problems = problems;
    this.current = new Period(clock.millis());
  }

  void onClosed(long closedMs) {
    linksOfDay(closedMs).increment();
  }

  void onReplaced() {
    replacedMs = clock.millis();
  }

  /// Writes the lines that are due.
  ///
  /// @return when to call it again at the latest, in milliseconds since 1970
  long writeDue(LineTarget target, boolean isLast) {
    long nowMs = clock.millis();
    long minute = Math.floorDiv(nowMs, MINUTE_MS);
    if (minute != doneMinute || isLast) {
      try {
        write(target, nowMs, isLast);
        doneMinute = minute;
        failingSinceMs = Long.MAX_VALUE;
      } catch (IOException e) {
        // Not at once: nothing is lost yet, and it would delay the report of a dropped record.
        failingSinceMs = Math.min(failingSinceMs, nowMs);
        if (isLast || nowMs - failingSinceMs >= MINUTE_MS) {
          problems.addRecurring("cannot be written", e);
        }
      }
    }
    return (minute + 1) * MINUTE_MS;
  }

  private void write(LineTarget target, long nowMs, boolean isLast) throws IOException {
    long midnightMs = (day(current.openedMs) + 1) * DAY_MS;
    if (nowMs >= midnightMs
        && nowMs - midnightMs <= MAX_LATE_MS
        && endsOfDays.size() < MAX_UNWRITTEN_DAYS) {
      countUntil(midnightMs - 1);
      endsOfDays.add(current);
      beginNextPeriod();
    }
    while (!endsOfDays.isEmpty()) {
      write(target, endsOfDays.element(), false);
      endsOfDays.remove();
    }
    countUntil(nowMs);
    if (!hasBegun
        || isLast
        || day(nowMs) != day(current.openedMs)
        || nowMs < current.openedMs - 1 // the clock was set back
        || current.hasBytes()) {
      write(target, current, isLast);
      beginNextPeriod();
      hasBegun = true;
    }
  }

  private void countUntil(long closedMs) {
    DeliveredBytes bytes = delivered.get();
    current.unnamed = current.unnamed.plus(bytes.unnamed());
    if (writesNames) {
      bytes.byTeam().forEach((name, more) -> current.teams.merge(name, more, Bytes::plus));
    } else {
      current.unnamed = sum(current.unnamed, bytes.byTeam());
    }
    current.closedMs = closedMs;
    current.links = linksOfDay(closedMs).sum();
  }

  private void beginNextPeriod() {
    long closedMs = current.closedMs;
    linksOfDay(closedMs).add(-current.links);
    linksByDay.keySet().removeIf(day -> day < day(closedMs));
    current = new Period(closedMs + 1);
  }

  /// Writes as many lines as the teams need. After a failure, the period has the teams that are
  /// left.
  ///
  /// Only the first line may begin a day, and only the final one may end it. Otherwise a log that
  /// is cut between two of these lines would seem to cover that day.
  private void write(LineTarget target, Period period, boolean isLast) throws IOException {
    long spanStartMs = target.startOfSpan(period.closedMs);
    // No line of the period has longer numbers.
    Counts all = counts(period.links, sum(period.unnamed, period.teams));
    long maxSequence = sequence + period.teams.size();
    long replacedAtMs = replacedMs;
    int roomBytes =
        LinkLines.MAX_BYTES
            - new Totals(run, maxSequence, 0, 0, false, replacedAtMs, all, Map.of()).line().length;
    boolean isFinal;
    do {
      Map<String, Bytes> teams = firstThatFit(period.teams, roomBytes);
      isFinal = teams.size() == period.teams.size();
      boolean endsDay = day(period.closedMs + 1) != day(period.closedMs);
      Totals line =
          new Totals(
              run,
              sequence,
              period.openedMs,
              endsDay && !isFinal ? period.closedMs - 1 : period.closedMs,
              isLast && isFinal,
              replacedAtMs,
              isFinal
                  ? counts(period.links, sum(period.unnamed, teams))
                  : counts(0, sum(Bytes.NONE, teams)),
              writesNames ? teams : null);
      target.write(spanStartMs, line.line());
      sequence++;
      teams.keySet().forEach(period.teams::remove);
      period.openedMs = Math.max(period.openedMs, day(period.openedMs) * DAY_MS + 1);
    } while (!isFinal);
  }

  /// At least one, if there is any.
  private static Map<String, Bytes> firstThatFit(Map<String, Bytes> teams, int roomBytes) {
    Map<String, Bytes> first = new TreeMap<>();
    int leftBytes = roomBytes;
    for (Map.Entry<String, Bytes> team : teams.entrySet()) {
      leftBytes -= TeamBytes.sizeBytes(team.getKey(), team.getValue());
      if (leftBytes < 0 && !first.isEmpty()) {
        break;
      }
      first.put(team.getKey(), team.getValue());
    }
    return first;
  }

  private static Bytes sum(Bytes unnamed, Map<String, Bytes> teams) {
    return teams.values().stream().reduce(unnamed, Bytes::plus);
  }

  private static Counts counts(long links, Bytes bytes) {
    return new Counts(links, bytes.toBrokers(), bytes.toBridges());
  }

  private LongAdder linksOfDay(long ms) {
    return linksByDay.computeIfAbsent(day(ms), _ -> new LongAdder());
  }

  private static long day(long ms) {
    return Math.floorDiv(ms, DAY_MS);
  }
}
