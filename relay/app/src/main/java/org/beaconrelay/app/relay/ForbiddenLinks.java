package org.beaconrelay.app.relay;

import java.time.Duration;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.beaconrelay.protocol.InfoHash;
import org.beaconrelay.server.Relay;
import org.beaconrelay.server.settings.AllowedHashes;

/// Warns of the links that stay open after their info_hash has left the list. The list is checked
/// only at the announce, so an operator could think that their access has ended.
///
/// **Thread:** any except those of the shards; blocks.
final class ForbiddenLinks {
  private static final Duration TIMEOUT = Duration.ofSeconds(5);

  private static final String ADVICE =
      "Their tunnels still take new callers. To end them at once, kill the relay with SIGKILL and"
          + " start it again. A stop or restart ends them within --drain-timeout";

  /// The source of the links.
  @FunctionalInterface
  interface Links {
    /// See [Relay#countLinks].
    int count(Duration atMost, Predicate<InfoHash> filter)
        throws TimeoutException, InterruptedException;
  }

  private ForbiddenLinks() {}

  /// @param warnings gets at most one line, without an info_hash or an address
  static void report(Links links, AllowedHashes allowed, Consumer<String> warnings) {
    try {
      int count = links.count(TIMEOUT, infoHash -> !allowed.contains(infoHash));
      if (count > 0) {
        warnings.accept(warning(String.valueOf(count)));
      }
    } catch (TimeoutException _) {
      warnings.accept(warning("unknown"));
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  private static String warning(String count) {
    return "allow-hash-file: links of removed info_hashes stay open: links=%s. %s"
        .formatted(count, ADVICE);
  }
}
