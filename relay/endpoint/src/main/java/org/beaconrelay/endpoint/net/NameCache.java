package org.beaconrelay.endpoint.net;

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
import org.beaconrelay.endpoint.text.Messages;
import org.beaconrelay.endpoint.threads.Failures;
import org.jspecify.annotations.Nullable;

/// Looks up names, and lets the last answer serve while DNS is slow or fails (decision 49).
///
/// | a lookup | those that ask get |
/// |---|---|
/// | has ended less than a second ago | its result; no other lookup begins |
/// | answers in time | its addresses |
/// | says in time that the name is unknown | an exception; the last answer is forgotten |
/// | fails, or takes longer | the last answer. Without one, they wait for the lookup |
///
/// **Thread:** any. **Owns:** at most one thread for each name, while its lookup runs.
final class NameCache {
  static final Duration FRESH_TIME = Duration.ofSeconds(1);
  static final Duration MAX_WAIT = Duration.ofSeconds(1);
  static final Duration MAX_AGE = Duration.ofDays(1);

  /// A name that nothing asks for is looked up this often, so that an outage finds a recent answer.
  static final Duration REFRESH_INTERVAL = Duration.ofMinutes(10);

  /// DNS has to work for so long before the log says so. That limits the lines if packets get lost.
  static final Duration RECOVERY_TIME = Duration.ofSeconds(30);

  /// The JDK passes on only the text of gai_strerror(3). These are EAI_NONAME and EAI_NODATA in the
  /// locale that the launchers set, and the JDK's own words for `jdk.net.hosts.file`.
  private static final List<String> UNKNOWN_NAME =
      List.of(
          "Name or service not known", "No address associated with hostname", " in hosts file ");

  /// Asks the resolver of the host. Blocks, and cannot be interrupted.
  interface Lookup {
    InetAddress[] of(String host) throws UnknownHostException;
  }

  /// How a lookup goes.
  private enum Health {
    GOOD,
    SLOW,
    FAILING
  }

  private static final class Name {
    final String host;
    List<InetAddress> addresses = List.of();
    Health health = Health.GOOD;
    @Nullable CountDownLatch running;
    String error = "";
    long begunNs;
    long endedNs;
    long answeredNs;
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
    Name name;
    CountDownLatch running;
    Duration wait;
    synchronized (this) {
      boolean isNew = !names.containsKey(host);
      name = names.computeIfAbsent(host, Name::new);
      name.askedNs = clockNs.getAsLong();
      if (isNew || hasPassed(FRESH_TIME, name.endedNs)) {
        begin(name);
      }
      running = name.running;
      wait = waitFor(name);
    }
    if (running != null) {
      Waits.uninterruptibly(running, wait);
    }
    return resultOf(name);
  }

  /// After a slow lookup, the next one is probably slow too.
  private Duration waitFor(Name name) {
    if (!hasAnswer(name)) {
      return Waits.FOREVER; // the resolver has timeouts
    }
    return name.health == Health.SLOW ? Duration.ZERO : MAX_WAIT.minus(since(name.begunNs));
  }

  private synchronized List<InetAddress> resultOf(Name name) throws UnknownHostException {
    noteIfOverdue(name);
    if (hasAnswer(name)) {
      return name.addresses;
    }
    throw name.health == Health.GOOD
        ? new UnknownHostException(name.host)
        : new DnsFailureException(describe(name));
  }

  private boolean hasAnswer(Name name) {
    return !name.addresses.isEmpty() && !hasPassed(MAX_AGE, name.answeredNs);
  }

  // ---- lookups

  private void begin(Name name) {
    if (name.running == null) {
      name.running = new CountDownLatch(1);
      name.begunNs = clockNs.getAsLong();
      try {
        threads.execute(() -> run(name));
      } catch (OutOfMemoryError noThread) {
        end(name, null, "no thread can be started");
        Failures.report(noThread);
      }
    }
  }

  private void run(Name name) {
    List<InetAddress> answer = null;
    String error = "a defect";
    try {
      answer = List.of(lookup.of(name.host));
    } catch (UnknownHostException e) {
      error = String.valueOf(e.getMessage()).replace(name.host + ": ", "");
      if (UNKNOWN_NAME.stream().anyMatch(error::contains)) {
        answer = List.of();
      }
    } finally {
      end(name, answer, error);
    }
  }

  /// @param answer empty if the name is unknown; null if the lookup has failed
  /// @param error why it has failed
  private synchronized void end(Name name, @Nullable List<InetAddress> answer, String error) {
    requireNonNull(name.running).countDown();
    name.running = null;
    name.error = error;
    name.endedNs = clockNs.getAsLong();
    boolean isSlow = hasPassed(MAX_WAIT, name.begunNs);
    // After a timeout, the next name server or source of nsswitch.conf(5) may not know the name.
    if (answer != null && !(isSlow && answer.isEmpty())) {
      name.addresses = answer;
      name.answeredNs = name.endedNs;
    }
    if (isSlow || answer == null) {
      onTrouble(name, isSlow ? Health.SLOW : Health.FAILING);
    } else {
      name.health = Health.GOOD;
    }
  }

  /// Looks up the names that are old or in trouble. Call it every few seconds; it does not block.
  synchronized void refresh() {
    names
        .values()
        .removeIf(
            name ->
                name.running == null
                    && !hasAnswer(name)
                    && hasPassed(REFRESH_INTERVAL, name.askedNs));
    for (Name name : names.values()) {
      noteIfOverdue(name);
      if (name.health != Health.GOOD || hasPassed(REFRESH_INTERVAL, name.endedNs)) {
        begin(name);
      }
    }
    if (isReported && problem().isEmpty() && hasPassed(RECOVERY_TIME, failedNs)) {
      isReported = false;
      requireNonNull(messages).inform("DNS works again");
    }
  }

  // ---- reports

  private void noteIfOverdue(Name name) {
    if (name.running != null && hasPassed(MAX_WAIT, name.begunNs)) {
      onTrouble(name, Health.SLOW);
    }
  }

  private void onTrouble(Name name, Health health) {
    name.health = health;
    failedNs = clockNs.getAsLong();
    if (!isReported && messages != null) {
      isReported = true;
      messages.warn(problem());
    }
  }

  /// Which lookups fail; empty if none does.
  synchronized String problem() {
    List<String> failing =
        names.values().stream()
            .filter(name -> name.health != Health.GOOD)
            .map(this::describe)
            .toList();
    return failing.isEmpty() ? "" : "DNS fails: " + String.join("; ", failing);
  }

  private String describe(Name name) {
    return "the lookup of %s %s%s"
        .formatted(
            name.host,
            name.health == Health.SLOW
                ? "gets no answer in time"
                : "has failed (%s)".formatted(name.error),
            hasAnswer(name)
                ? ", so its answer of %d s ago stays in use"
                    .formatted(since(name.answeredNs).toSeconds())
                : "");
  }

  private Duration since(long startNs) {
    return Duration.ofNanos(clockNs.getAsLong() - startNs);
  }

  private boolean hasPassed(Duration time, long startNs) {
    return since(startNs).compareTo(time) >= 0;
  }
}
