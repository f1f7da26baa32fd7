package org.beaconrelay.identity.list;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;
import org.beaconrelay.endpoint.text.IoProblems;
import org.beaconrelay.endpoint.text.Messages;
import org.beaconrelay.identity.list.BridgeRegister.Bridge;
import org.beaconrelay.identity.list.StoredIdentity.Confirmations;

/// The end of `beacon revoke` in a store of the second format: it waits for the bridges.
///
/// @param broker whose revocation is saved
record RevocationWait(StoredIdentity identity, String broker, Messages messages) {
  private static final Duration POLL_INTERVAL = Duration.ofMillis(250);

  /// @param atMost zero not to ask the bridges
  /// @return false if a bridge may still serve the broker
  boolean run(Duration atMost) {
    messages.inform("broker %s is revoked in the store".formatted(broker));
    boolean isDone = atMost.isZero() || await(atMost);
    try {
      identity.fileRevocations();
    } catch (IOException e) {
      messages.warn(
          "cannot move the revocation to its page: %s. It holds all the same, and the next one moves it"
              .formatted(IoProblems.text(e)));
    }
    return isDone;
  }

  private boolean await(Duration atMost) {
    long endNs = identity.clock.nanoTime() + atMost.toNanos();
    try {
      Confirmations bridges = identity.readConfirmations();
      while (!bridges.awaited().isEmpty() && identity.clock.nanoTime() - endNs < 0) {
        identity.clock.pause(POLL_INTERVAL);
        bridges = identity.readConfirmations();
      }
      return tell(bridges);
    } catch (InterruptedIOException _) {
      messages.complain("interrupted before the bridges have confirmed it");
      return false;
    } catch (IOException e) {
      messages.complain(
          "cannot read which bridges have confirmed it: %s. Repeat this command"
              .formatted(IoProblems.text(e)));
      return false;
    }
  }

  private boolean tell(Confirmations bridges) {
    if (!bridges.confirmed().isEmpty()) {
      messages.inform(
          "these bridges have confirmed it, and have ended its connections: "
              + bridges.confirmed().stream().map(Bridge::name).collect(Collectors.joining(", ")));
    } else if (bridges.awaited().isEmpty()) {
      messages.warn(
          "no bridge has reported to the store in the last hour. If one runs, see `beacon status`"
              + " there");
    }
    if (!bridges.silent().isEmpty()) {
      messages.warn(
          "these bridges were killed, or are cut off from the store and still serve the broker: %s. To forget one that has ended, see \"Revocations\" in the manual's page on the store"
              .formatted(describe(bridges.silent())));
    }
    if (!bridges.awaited().isEmpty()) {
      messages.complain(
          "these bridges have not confirmed it, and may still serve the broker: %s. See `beacon status` there, or stop them. If they have ended, the revocation is complete"
              .formatted(describe(bridges.awaited())));
      return false;
    }
    return true;
  }

  private static String describe(List<Bridge> bridges) {
    return bridges.stream()
        .map(bridge -> "%s (last report %s)".formatted(bridge.name(), bridge.reported()))
        .collect(Collectors.joining(", "));
  }
}
