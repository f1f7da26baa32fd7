package org.beaconrelay.app.log;

import java.io.IOException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;
import org.beaconrelay.endpoint.bridge.AccessEvent;
import org.jspecify.annotations.Nullable;

/// Limits each broker's share of the access log, and adds up the lines that are left out.
///
/// A broker has a number of lines for a day. Of the queue, and of a disk that is nearly full, it
/// gets at most as much as is still free. So the broker that writes most is stopped first, and
/// there is always room for the others.
///
/// **Thread:** any; no method waits for I/O.
final class BrokerShares {
  /// With more free space than this, the disk limits nobody.
  static final long AMPLE_BYTES = 1L << 30;

  /// Further brokers share one account, under an empty name.
  static final int MAX_BROKERS = 4_096;

  private static final double DAY_MS = Duration.ofDays(1).toMillis();

  /// Why a line is left out.
  enum Limit {
    RATE("a broker has used up --max-log-lines-per-broker. Raise it if that use is normal"),
    DISK("the disk is nearly full. Free some space, or shorten --retention"),
    QUEUE("they come faster than they can be logged");

    /// Never thrown, only reported.
    @SuppressWarnings("ImmutableEnumChecker")
    final IOException why;

    Limit(String text) {
      this.why = new IOException(text);
    }
  }

  /// The sums of the lines that were left out for one broker and service.
  static final class Omitted {
    final String broker;

    /// Null for the lines that are not about a connection.
    final @Nullable String service;

    long lines;
    long opened;
    long bytesToService;
    long bytesFromService;

    private Omitted(String broker, @Nullable String service) {
      this.broker = broker;
      this.service = service;
    }
  }

  private static final class Account {
    final String broker;
    final Map<@Nullable String, Omitted> omitted = new HashMap<>();

    /// Lines that count against the daily limit. They are given back evenly over a day.
    double used;

    long usedAtMs;
    int queued;

    /// At least the lines that are still in files.
    long kept;

    /// Those of them that are removed when the present retention period ends.
    long expiring;

    Account(String broker) {
      this.broker = broker;
    }
  }

  private final int linesPerDay;
  private final int queueCapacity;
  private final Retention retention;
  private final LongSupplier freeBytes;
  private final InstantSource clock;
  private final Map<String, Account> accounts = new HashMap<>();
  private int queued;
  private long omittedLines;
  private long intervalBegunMs;
  private long retentionBegunMs;

  /// @param linesPerDay of one broker; 0 = no limit
  /// @param freeBytes on the disk of the log; must not block
  BrokerShares(
      int linesPerDay,
      int queueCapacity,
      Retention retention,
      LongSupplier freeBytes,
      InstantSource clock) {
    this.linesPerDay = linesPerDay;
    this.queueCapacity = queueCapacity;
    this.retention = retention;
    this.freeBytes = freeBytes;
    this.clock = clock;
    this.retentionBegunMs = clock.millis();
  }

  /// Counts a line. If it may be written, [#release] must follow when it leaves the queue.
  ///
  /// @return why it is left out; null if it may be written
  synchronized @Nullable Limit take(AccessEvent event) {
    Account account = accountOf(event.broker());
    refill(account);
    Limit limit = limitOf(account);
    if (limit == null) {
      account.used += linesPerDay == 0 ? 0 : 1;
      account.kept++;
      account.queued++;
      queued++;
    } else {
      omit(account, event.what());
    }
    return limit;
  }

  synchronized void release(AccessEvent event) {
    Account own = accounts.get(event.broker());
    Account account = own != null && own.queued > 0 ? own : accounts.get("");
    if (account != null && account.queued > 0) {
      account.queued--;
      queued--;
    }
  }

  private Account accountOf(String broker) {
    boolean hasOwn = accounts.size() < MAX_BROKERS || accounts.containsKey(broker);
    return accounts.computeIfAbsent(hasOwn ? broker : "", Account::new);
  }

  private void refill(Account account) {
    long nowMs = clock.millis();
    double back = Math.max(0, nowMs - account.usedAtMs) / DAY_MS * linesPerDay;
    account.used = Math.max(0, account.used - back);
    account.usedAtMs = nowMs;
  }

  private @Nullable Limit limitOf(Account account) {
    if (linesPerDay > 0 && account.used + 1 > linesPerDay) {
      return Limit.RATE;
    }
    if (freeBytes.getAsLong() < Math.min(AMPLE_BYTES, account.kept * LinkLines.MAX_BYTES)) {
      return Limit.DISK;
    }
    return account.queued >= queueCapacity - queued ? Limit.QUEUE : null;
  }

  private void omit(Account account, AccessEvent.What what) {
    // Not the service of a refusal: a broker can ask for any number of names.
    String service =
        switch (what) {
          case AccessEvent.Opened opened -> opened.service();
          case AccessEvent.Closed closed -> closed.opened().service();
          default -> null;
        };
    Omitted sums =
        account.omitted.computeIfAbsent(service, _ -> new Omitted(account.broker, service));
    omittedLines++;
    sums.lines++;
    if (what instanceof AccessEvent.Opened) {
      sums.opened++;
    } else if (what instanceof AccessEvent.Closed closed) {
      sums.bytesToService += closed.bytesToService();
      sums.bytesFromService += closed.bytesFromService();
    }
  }

  /// Begins another interval if this one is over, or the clock has gone back.
  ///
  /// @param nowMs [Long#MAX_VALUE] at the end
  /// @return what was left out in it
  synchronized List<Omitted> takeDue(long nowMs) {
    if (nowMs >= intervalBegunMs && nowMs - intervalBegunMs < RefusalLimit.INTERVAL_MS) {
      return List.of();
    }
    intervalBegunMs = nowMs;
    boolean hasExpired = nowMs >= retention.dueMs(retentionBegunMs);
    if (hasExpired) {
      retentionBegunMs = nowMs;
    }
    List<Omitted> due = new ArrayList<>();
    for (Account account : accounts.values()) {
      due.addAll(account.omitted.values());
      account.omitted.clear();
      refill(account);
      if (hasExpired) {
        account.kept -= account.expiring;
        account.expiring = account.kept;
      }
    }
    if (accounts.size() > MAX_BROKERS / 2) {
      accounts.values().removeIf(account -> account.used == 0 && account.queued == 0);
    }
    return due;
  }

  /// The number of sums that [#takeDue] has not returned yet.
  synchronized int held() {
    return accounts.values().stream().mapToInt(account -> account.omitted.size()).sum();
  }

  /// The lines that were left out since the start.
  synchronized long omittedLines() {
    return omittedLines;
  }
}
