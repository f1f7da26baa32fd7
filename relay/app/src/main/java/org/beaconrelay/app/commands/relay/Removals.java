package org.beaconrelay.app.commands.relay;

import java.time.Duration;
import org.beaconrelay.app.reload.WithdrawalNotice;
import org.beaconrelay.app.supervisor.Signals;
import org.beaconrelay.app.terminal.Terminal;
import org.beaconrelay.base.threads.Failures;
import org.beaconrelay.base.threads.Waits;
import org.beaconrelay.cluster.Cluster;
import org.beaconrelay.server.Relay;
import org.jspecify.annotations.Nullable;

/// The thread that ends the access of what the operator has removed from a file while the relay
/// runs: an info_hash from `--allow-hash-file`, a CA from `--cluster-ca`, or a network by a reload
/// of `--config`. All other rules change only by a restart, which drains. It also applies changed
/// fields of the info_hashes.
///
/// **Owns:** a thread, `beacon-removals`.
final class Removals {
  /// Short, so that a file that a job rewrites constantly is also seen while it is complete.
  static final Duration INTERVAL = Duration.ofMillis(100);

  private Removals() {}

  /// Delays the start while a job may be writing the file. A new process has no earlier list, and
  /// an endpoint that it rejects stays away for a minute.
  static void awaitWholeList(HashList hashes, Terminal terminal) {
    long startNs = System.nanoTime();
    do {
      hashes.look(System.nanoTime(), terminal, () -> {});
    } while (hashes.mayBeUnfinished(Duration.ofNanos(System.nanoTime() - startNs))
        && !Signals.awaitStop(INTERVAL));
  }

  /// Runs until the process ends.
  ///
  /// @param reloads whether the relay has a file of `--config` that it can read again
  static void start(
      CheckedRelay checked,
      Relay relay,
      @Nullable Cluster cluster,
      boolean reloads,
      Terminal terminal) {
    HashList hashes = checked.hashes();
    if (hashes == null && cluster == null && !reloads) {
      return;
    }
    Duration delay = checked.settings().timeouts().removal();
    if (hashes != null) {
      hashes.onNewTeams(relay::useTeams);
      hashes.onRemovalLogged(
          () -> WithdrawalNotice.log(relay.pairsWithoutAccess(), "pair", delay, terminal));
    }
    Runnable work =
        () -> {
          do {
            if (hashes != null) {
              hashes.look(System.nanoTime(), terminal, relay::endRemovedLinks);
            }
            relay.endDeniedPairs(System.nanoTime());
            if (cluster != null) {
              cluster.endDistrusted(delay);
            }
          } while (Waits.sleep(INTERVAL));
        };
    Thread.ofPlatform().daemon().name("beacon-removals").start(Failures.retrying(work));
  }
}
