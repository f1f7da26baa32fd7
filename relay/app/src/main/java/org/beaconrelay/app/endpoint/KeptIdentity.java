package org.beaconrelay.app.endpoint;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import org.beaconrelay.base.threads.Change;
import org.beaconrelay.identity.IdentityStatus;

/// The identity of a bridge or broker that creates and renews its certificates itself.
///
/// **Thread:** confined to one at a time, except where a method says otherwise.
public interface KeptIdentity {
  /// When the next certificate is due; [Instant#MIN] if there is none yet.
  Instant renewalTime();

  /// Each try to renew begins at a random moment within this time.
  default Duration renewalSpread() {
    return Duration.ZERO;
  }

  /// From when a renewal that has failed should be repeated within seconds.
  default Instant urgentTime() {
    return renewalTime().equals(Instant.MIN) ? Instant.MIN : Instant.MAX;
  }

  /// Whether it had a certificate, which has expired.
  default boolean hasExpired(Instant now) {
    return false;
  }

  /// Gets the next certificate. Blocks.
  ///
  /// @param config the latest one
  /// @param isEarly whether it is wanted regardless of the [#renewalTime]
  void renew(CheckedEndpoint config, boolean isEarly) throws IOException;

  /// The relay options from the bridge that are in use. Any thread.
  Map<String, String> relay();

  /// Whether it has got relay options that it does not use yet.
  default boolean hasNextRelay() {
    return false;
  }

  /// Switches the endpoint to the latest certificate, and to the relay settings in `config`.
  void use(CheckedEndpoint config) throws IOException;

  /// Adds its own steps to a reload of the relays, behind those of the endpoint. Any thread.
  default void prepareRelays(CheckedEndpoint next, Change change) {}

  /// Any thread; does not block.
  IdentityStatus status();

  /// Whether others can revoke brokers without this process learning of it. Any thread.
  default boolean missesRevocations() {
    return false;
  }

  /// The endpoint has drained, and the process is about to end. Any thread; blocks for a moment.
  default void onStop() throws InterruptedException {}
}
