package org.beaconrelay.app.log;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.beaconrelay.base.threads.TokenBucket;
import org.beaconrelay.endpoint.bridge.AccessEvent;
import org.jspecify.annotations.Nullable;

/// The quota of each broker in the access log, and the sums of the lines that exceed it.
///
/// Of the queue, and of a disk that is nearly full, a broker gets at most as much as is still free.
/// So the broker that writes most is stopped first, and there is always room for the others. The
/// operator can also set a number of lines for a day.
///
/// **Thread:** any; no method waits for I/O.
final class BrokerShares {
  /// Further brokers share one account, under an empty name.
  static final int MAX_BROKERS = 4_096;

  private static final long INTERVAL_MS = 60_000;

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

    /// The limit on lines per day; null if there is none.
    final @Nullable TokenBucket lines;

    int queued;

    /// An estimate of its part of the files. See [#fitToFiles].
    double keptBytes;

    Account(String broker, int linesPerDay) {
      this.broker = broker;
      this.lines =
          linesPerDay == 0
              ? null
              : new TokenBucket(linesPerDay, Duration.ofDays(1).dividedBy(linesPerDay));
    }
  }

  private final int linesPerDay;
  private final int queueCapacity;
  private final Supplier<DiskSpace> disk;
  private final InstantSource clock;
  private final Map<String, Account> accounts = new HashMap<>();
  private int queued;
  private long omittedLines;
  private long intervalBegunMs;
  private long clockMs;
  private long steadyMs;

  /// @param linesPerDay of one broker; 0 = no limit
  /// @param disk must not block
  BrokerShares(int linesPerDay, int queueCapacity, Supplier<DiskSpace> disk, InstantSource clock) {
    this.linesPerDay = linesPerDay;
    this.queueCapacity = queueCapacity;
    this.disk = disk;
    this.clock = clock;
  }

  /// Counts a line. If it may be written, [#release] must follow when it leaves the queue.
  ///
  /// @return why it is left out; null if it may be written
  synchronized @Nullable Limit take(AccessEvent event) {
    Account account = accountOf(event.broker());
    Instant now = steadyNow();
    Limit limit = limitOf(account, now);
    if (limit == null) {
      if (account.lines != null) {
        account.lines.take(now);
      }
      account.keptBytes += LinkLines.MAX_BYTES;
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
    return accounts.computeIfAbsent(hasOwn ? broker : "", name -> new Account(name, linesPerDay));
  }

  /// A time that never goes back. A clock that is set back would empty all buckets.
  private Instant steadyNow() {
    long nowMs = clock.millis();
    steadyMs += Math.max(0, nowMs - clockMs);
    clockMs = nowMs;
    return Instant.ofEpochMilli(steadyMs);
  }

  private @Nullable Limit limitOf(Account account, Instant now) {
    if (account.lines != null && account.lines.delay(now).isPositive()) {
      return Limit.RATE;
    }
    DiskSpace space = disk.get();
    double keptBytes = Math.min(account.keptBytes, (double) space.logBytes());
    // A broker that holds most of the log stops at the reserve. The others may use half of the
    // reserve, so that they are still logged.
    boolean hasMost = 2 * keptBytes > space.logBytes();
    long reserveBytes = hasMost ? space.reserveBytes() : space.reserveBytes() / 2;
    if (space.freeBytes() < Math.min(keptBytes, (double) reserveBytes)) {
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
  /// @return the counts of the lines that were left out in the ended interval
  synchronized List<Omitted> takeDue(long nowMs) {
    if (nowMs >= intervalBegunMs && nowMs - intervalBegunMs < INTERVAL_MS) {
      return List.of();
    }
    intervalBegunMs = nowMs;
    fitToFiles();
    List<Omitted> due = new ArrayList<>();
    for (Account account : accounts.values()) {
      due.addAll(account.omitted.values());
      account.omitted.clear();
    }
    if (accounts.size() > MAX_BROKERS / 2) {
      Instant now = steadyNow();
      // A large writer that is forgotten would get half of the free space again each minute.
      double smallBytes = keptBytes() / (MAX_BROKERS / 4.0);
      accounts
          .values()
          .removeIf(
              account ->
                  account.queued == 0
                      && account.keptBytes <= smallBytes
                      && (account.lines == null || account.lines.isFull(now)));
    }
    return due;
  }

  /// Shrinks all estimates by the same factor, so that they add up to the size of the files at
  /// most. Most lines are shorter than estimated, and files are removed, also by the operator.
  private void fitToFiles() {
    double logBytes = (double) disk.get().logBytes();
    double sum = keptBytes();
    if (sum > logBytes) {
      accounts.values().forEach(account -> account.keptBytes *= logBytes / sum);
    }
  }

  private double keptBytes() {
    return accounts.values().stream().mapToDouble(account -> account.keptBytes).sum();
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
