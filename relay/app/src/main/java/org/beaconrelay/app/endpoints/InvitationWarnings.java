package org.beaconrelay.app.endpoints;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import org.beaconrelay.app.terminal.IoProblems;
import org.beaconrelay.app.terminal.Terminal;
import org.beaconrelay.endpoint.enrol.BridgeIdentity;
import org.beaconrelay.endpoint.enrol.InvitedBroker;

/// Warns once a day of reusable invitations that end soon: their brokers lose access then. That is
/// when a week is left, or a fifth of a time that is shorter than five weeks.
///
/// **Thread:** confined to one.
final class InvitationWarnings {
  private static final Duration NOTICE = Duration.ofDays(7);
  private static final int SHARE = 5;
  private static final Duration INTERVAL = Duration.ofHours(1);

  /// The days that were left at the last warning, by the ids of the brokers.
  private final Map<String, Long> given = new HashMap<>();

  /// Starts a thread that runs until the process ends.
  static void start(BridgeIdentity identity, Terminal terminal) {
    InvitationWarnings warnings = new InvitationWarnings();
    Thread.ofVirtual()
        .name("beacon-invitations")
        .start(
            () -> {
              try {
                while (true) {
                  warnings.warn(identity, terminal);
                  Thread.sleep(INTERVAL);
                }
              } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
              }
            });
  }

  private void warn(BridgeIdentity identity, Terminal terminal) {
    try {
      for (InvitedBroker broker : identity.all()) {
        if (isDue(broker, Instant.now())) {
          terminal.warn(
              "the invitation of broker %s ends at %s, and its access too. Create a new one"
                  .formatted(broker.name(), broker.invitedUntil()));
        }
      }
    } catch (IOException e) {
      terminal.warn("cannot read the list of brokers: " + IoProblems.text(e));
    }
  }

  /// Call it regularly.
  boolean isDue(InvitedBroker broker, Instant now) {
    Instant end = broker.invitedUntil();
    Duration left = Duration.between(now, end);
    Duration share =
        broker.invited() == null
            ? NOTICE
            : Duration.between(broker.invited(), end).dividedBy(SHARE);
    return broker.reusable()
        && broker.isActive(now)
        && broker.seen() != null
        && left.compareTo(share.compareTo(NOTICE) < 0 ? share : NOTICE) < 0
        && !Long.valueOf(left.toDays()).equals(given.put(broker.id(), left.toDays()));
  }
}
