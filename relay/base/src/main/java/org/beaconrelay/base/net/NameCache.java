package org.beaconrelay.base.net;

import static java.util.Objects.requireNonNull;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;
import org.beaconrelay.base.text.Messages;
import org.beaconrelay.base.threads.Failures;
import org.beaconrelay.base.threads.Waits;
import org.jspecify.annotations.Nullable;

/// Looks up names, and remembers the last answer for each (decision 49). All failures count alike:
/// getaddrinfo(3) cannot tell a removed name from an outage of DNS.
///
/// [#resolve] waits for the lookup, however long it takes. [#resolveOrLast] waits for at most a
/// second if there is an earlier answer.
///
/// **Thread:** any. **Owns:** at most one thread for each name, while its lookup runs.
final class NameCache {
  /// For so long after a lookup, its result serves, and no other begins.
  static final Duration FRESH_TIME = Duration.ofSeconds(1);

  static final Duration SLOW_TIME = Duration.ofSeconds(1);

  /// A name that nothing asks for is looked up this often, so that an outage finds a recent answer.
  static final Duration REFRESH_INTERVAL = Duration.ofMinutes(10);

  /// DNS has to work for so long before the log says so. That limits the lines if packets get lost.
  static final Duration RECOVERY_TIME = Duration.ofSeconds(30);

  /// Asks the resolver of the host. Blocks, and cannot be interrupted.
  interface Lookup {
    InetAddress[] of(String host) throws UnknownHostException;
  }

  private static final class Name {
    final String host;
    List<InetAddress> lastAnswer = List.of();

    /// Why the last lookup has failed; null if it has not.
    @Nullable String error;

    boolean wasSlow;
    @Nullable CountDownLatch running;
    long begunNs;
    long endedNs;
    long askedNs;

    Name(String host) {
      this.host = host;
    }
  }

  private final Lookup lookup;
  private final Executor threads;
  private final LongSupplier clockNs;
  private final Map<String, Name> names = new TreeMap<>();
  private @Nullable Messages messages;
  private boolean isReported;
  private long failedNs;

  NameCache(Lookup lookup, Executor threads, LongSupplier clockNs) {
    this.lookup = lookup;
    this.threads = threads;
    this.clockNs = clockNs;
  }

  /// @param log must not block
  synchronized void reportTo(Messages log) {
    messages = log;
  }

  /// @return at least one address
  List<InetAddress> resolve(String host) throws UnknownHostException {
    return ask(host, false);
  }

  /// @return at least one address, which may be a stranger's by now
  List<InetAddress> resolveOrLast(String host) throws UnknownHostException {
    return ask(host, true);
  }

  /// Whether [#resolve] would return an address without a wait.
  synchronized boolean hasAnswer(String host) {
    Name name = names.get(host);
    return name != null && name.error == null && isFresh(name);
  }

  private List<InetAddress> ask(String host, boolean acceptsLast) throws UnknownHostException {
    Name name;
    CountDownLatch running;
    Duration wait;
    synchronized (this) {
      name = names.computeIfAbsent(host, Name::new);
      name.askedNs = clockNs.getAsLong();
      if (!isFresh(name)) {
        begin(name);
      }
      running = name.running;
      boolean canGoOn = acceptsLast && !name.lastAnswer.isEmpty();
      wait = canGoOn ? SLOW_TIME.minus(since(name.begunNs)) : Waits.FOREVER;
    }
    if (running != null) {
      Waits.uninterruptibly(running, wait);
    }
    synchronized (this) {
      if (name.lastAnswer.isEmpty() || (name.error != null && !acceptsLast)) {
        throw new UnknownHostException(host + ": " + name.error);
      }
      return name.lastAnswer;
    }
  }

  private boolean isFresh(Name name) {
    boolean hasResult = !name.lastAnswer.isEmpty() || name.error != null;
    return hasResult && !hasPassed(FRESH_TIME, name.endedNs);
  }

  // ---- lookups

  private void begin(Name name) {
    if (name.running == null) {
      name.running = new CountDownLatch(1);
      name.begunNs = clockNs.getAsLong();
      try {
        threads.execute(() -> run(name));
      } catch (OutOfMemoryError noThread) {
        end(name, List.of(), "no thread can be started");
        Failures.report(noThread);
      }
    }
  }

  private void run(Name name) {
    List<InetAddress> answer = List.of();
    String error = "a defect";
    try {
      answer = List.of(lookup.of(name.host));
      error = null;
    } catch (UnknownHostException e) {
      error = String.valueOf(e.getMessage()).replace(name.host + ": ", "");
    } finally {
      end(name, answer, error);
    }
  }

  private synchronized void end(Name name, List<InetAddress> answer, @Nullable String error) {
    requireNonNull(name.running).countDown();
    name.running = null;
    name.error = error;
    name.endedNs = clockNs.getAsLong();
    name.wasSlow = hasPassed(SLOW_TIME, name.begunNs);
    if (error == null) {
      name.lastAnswer = answer;
    }
    report();
  }

  /// Looks up the names that are in trouble or old. Call it every few seconds; it does not block.
  synchronized void refresh() {
    for (Name name : names.values()) {
      if (hasPassed(isInTrouble(name) ? FRESH_TIME : REFRESH_INTERVAL, name.endedNs)) {
        begin(name);
      }
    }
    report();
  }

  // ---- reports

  /// A name that has never had an answer is more likely mistyped, and its user reports that. One
  /// that nothing asks for may have left the configuration.
  private boolean isInTrouble(Name name) {
    return !hasPassed(REFRESH_INTERVAL, name.askedNs)
        && (name.wasSlow
            || (name.running != null && hasPassed(SLOW_TIME, name.begunNs))
            || (name.error != null && !name.lastAnswer.isEmpty()));
  }

  private void report() {
    if (messages == null) {
      return;
    }
    String problem = problem();
    if (!problem.isEmpty()) {
      failedNs = clockNs.getAsLong();
      if (!isReported) {
        isReported = true;
        messages.warn(problem);
      }
    } else if (isReported && hasPassed(RECOVERY_TIME, failedNs)) {
      isReported = false;
      messages.inform("DNS works again");
    }
  }

  /// Describes the lookups that fail or are slow; empty if none is.
  synchronized String problem() {
    List<String> failing =
        names.values().stream().filter(this::isInTrouble).map(NameCache::describe).toList();
    return failing.isEmpty() ? "" : "DNS fails: " + String.join("; ", failing);
  }

  private static String describe(Name name) {
    return name.error == null
        ? "the lookup of %s takes more than a second".formatted(name.host)
        : "the lookup of %s has failed (%s)".formatted(name.host, name.error);
  }

  private Duration since(long startNs) {
    return Duration.ofNanos(clockNs.getAsLong() - startNs);
  }

  private boolean hasPassed(Duration time, long startNs) {
    return since(startNs).compareTo(time) >= 0;
  }
}
