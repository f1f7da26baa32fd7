package org.beaconrelay.app.endpoints;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicInteger;
import org.beaconrelay.app.admin.HandOver;
import org.beaconrelay.app.store.KvEngine;
import org.beaconrelay.app.store.StoreOutageException;
import org.beaconrelay.app.terminal.ExitCode;
import org.beaconrelay.app.terminal.IoProblems;
import org.beaconrelay.app.terminal.Terminal;
import org.beaconrelay.endpoint.enrol.StoredIdentity;
import org.beaconrelay.endpoint.net.Waits;
import org.jspecify.annotations.Nullable;

/// Keeps the list of brokers of a bridge fresh, and tells when the secret store fails and returns.
///
/// **Thread:** one for [#open], and then its own; [#age] and [#isRefused] on any.
final class StoreWatch {
  private static final Duration RETRY_INTERVAL = Duration.ofSeconds(2);
  private static final String GOES_ON =
      "This bridge goes on with the list of brokers that it has read last, and issues no"
          + " certificates";

  /// A single refusal can be a token that an agent is just replacing.
  private static final int MAX_REFUSALS = 3;

  private final KvEngine store;
  private final Terminal terminal;
  private volatile @Nullable StoredIdentity identity;
  private final AtomicInteger refusals = new AtomicInteger();
  private @Nullable String problem;

  StoreWatch(KvEngine store, Terminal terminal) {
    this.store = store;
    this.terminal = terminal;
  }

  /// Waits until the identity can be read, and reads its list regularly from then on.
  ///
  /// @throws IOException instead of waiting, if an earlier process can go on
  void open(HandOver handOver) throws IOException {
    // A JVM exits with 143 after SIGTERM, which supervisors count as a failure.
    Thread stop = new Thread(() -> Runtime.getRuntime().halt(ExitCode.OK), "beacon-stop");
    Runtime.getRuntime().addShutdownHook(stop);
    try {
      StoredIdentity opened = await(handOver);
      identity = opened;
      report(null, "");
      Thread.ofVirtual().name("beacon-store").start(() -> run(opened));
    } finally {
      Runtime.getRuntime().removeShutdownHook(stop);
    }
  }

  private StoredIdentity await(HandOver handOver) throws IOException {
    do {
      try {
        return StoredIdentity.open(store, InstantSource.system());
      } catch (IOException e) {
        String why = "%s: %s".formatted(store, IoProblems.text(e));
        if (handOver.earlier() != null) {
          throw new IOException(
              "this configuration is not applied, and the earlier process goes on: " + why, e);
        }
        handOver.tellWaiting(why);
        report(IoProblems.text(e), "This bridge waits");
      }
    } while (Waits.sleep(RETRY_INTERVAL));
    throw new InterruptedIOException();
  }

  /// Call [#open] first.
  StoredIdentity identity() {
    return Objects.requireNonNull(identity);
  }

  Duration age() {
    return identity().age();
  }

  /// Whether the store works, but no longer for this process. Then others can revoke brokers, and
  /// this one does not learn of it.
  boolean isRefused() {
    return refusals.get() >= MAX_REFUSALS;
  }

  private void run(StoredIdentity opened) {
    long begunNs = System.nanoTime();
    while (Waits.sleep(StoredIdentity.REFRESH_INTERVAL.minusNanos(System.nanoTime() - begunNs))) {
      begunNs = System.nanoTime();
      try {
        opened.refresh();
        refusals.set(0);
        report(null, "");
      } catch (StoreOutageException e) {
        report(IoProblems.text(e), GOES_ON);
      } catch (IOException e) {
        refusals.incrementAndGet();
        report(IoProblems.text(e), GOES_ON);
      } catch (RuntimeException e) { // without this thread, no revocation would arrive
        report(e.getClass().getName(), GOES_ON);
      }
    }
  }

  private void report(@Nullable String now, String consequence) {
    if (now == null && problem != null) {
      terminal.inform(store + ": it works now");
    } else if (now != null && !now.equals(problem)) {
      terminal.warn("%s: %s. %s".formatted(store, now, consequence));
    }
    problem = now;
  }
}
