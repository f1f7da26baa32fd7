package org.beaconrelay.perf.pairs;

import java.io.IOException;
import org.beaconrelay.client.RejectedException;
import org.beaconrelay.protocol.RejectReason;
import org.jspecify.annotations.Nullable;

/// The relay has rejected a link because of one of its limits.
public final class LimitException extends IOException {
  private static final long serialVersionUID = 1L;

  private LimitException(String problem, String option, @Nullable Throwable cause) {
    super("%s: raise %s at the relay, or lower the load".formatted(problem, option), cause);
  }

  /// A relay over a limit often closes a link during the handshake of outer TLS, which costs less
  /// than a REJECTED frame.
  static LimitException duringHandshake(IOException cause) {
    return new LimitException(
        "the relay closed links during their handshake",
        "--max-pending and --max-pending-per-address, check --allow-from, --deny-from and"
            + " --proxy-protocol-from",
        cause);
  }

  /// @return the same exception if no option was the reason
  static IOException of(RejectedException rejected) {
    if (rejected.reason() == RejectReason.NOT_ALLOWED) {
      return new IOException(
          "the relay does not allow the generator, which makes its own bridge CAs. Remove"
              + " --allow-hash-file for the run, and check --allow-from and --deny-from",
          rejected);
    }
    String option = option(rejected.reason());
    return option == null
        ? rejected
        : new LimitException(
            "the relay rejected links with " + rejected.reason(), option, rejected);
  }

  private static @Nullable String option(RejectReason reason) {
    return switch (reason) {
      case HASH_LIMIT -> "--max-waiting-per-hash";
      case ADDRESS_LIMIT -> "--max-links-per-address";
      case RATE_LIMITED -> "--announce-rate-per-address";
      case RELAY_FULL -> "--max-links, or the descriptor limit,";
      case HANDSHAKE_TIMEOUT -> "--handshake-timeout";
      case WAIT_TIMEOUT -> "--max-wait";
      default -> null;
    };
  }
}
