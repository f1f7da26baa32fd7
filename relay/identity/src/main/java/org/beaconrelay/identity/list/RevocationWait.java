package org.beaconrelay.identity.list;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.stream.Collectors;
import org.beaconrelay.endpoint.text.IoProblems;
import org.beaconrelay.endpoint.text.Messages;
import org.beaconrelay.identity.BridgeIdentity;
import org.beaconrelay.identity.list.BridgeRegister.Bridge;
import org.beaconrelay.identity.list.StoredIdentity.Confirmations;

/// The end of `beacon revoke` and `beacon change` in a store: it waits for the bridges.
record RevocationWait(StoredIdentity identity, Subject subject, Messages messages) {
  /// What bridges have to confirm.
  enum Subject {
    REVOCATION(", and have ended its connections", "serve the broker"),
    CHANGE("", "allow the earlier services, as one of version 0.6.0 does until it restarts");

    private final String done;
    private final String risk;

    Subject(String done, String risk) {
      this.done = done;
      this.risk = risk;
    }

    /// Whether it holds at a bridge that has reported the list with it.
    boolean isAppliedBy(Bridge bridge) {
      return this == REVOCATION || bridge.appliesChanges();
    }
  }

  private static final Duration POLL_INTERVAL = Duration.ofMillis(250);

  /// The store audits each read, so a long wait asks only as often as a bridge does.
  private static final Duration EAGER_TIME = Duration.ofSeconds(10);

  /// @param atMost zero to ask only once
  /// @return false if a bridge may still serve the broker
  boolean run(String broker, Duration atMost) {
    messages.inform("broker %s is revoked in the store".formatted(broker));
    boolean isDone = await(atMost);
    try {
      identity.fileRevocations();
    } catch (IOException e) {
      messages.warn(
          "cannot move the revocation to its page: %s. It holds all the same, and the next one moves it"
              .formatted(IoProblems.text(e)));
    }
    return isDone;
  }

  /// Like [#run], but only waits.
  boolean await(Duration atMost) {
    long begunNs = identity.clock.nanoTime();
    try {
      Confirmations bridges = identity.readConfirmations();
      while (!bridges.awaited().isEmpty()) {
        long waitedNs = identity.clock.nanoTime() - begunNs;
        if (waitedNs >= atMost.toNanos()) {
          break;
        }
        identity.clock.pause(
            waitedNs < EAGER_TIME.toNanos() ? POLL_INTERVAL : BridgeIdentity.REFRESH_INTERVAL);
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
          "these bridges have confirmed it%s: ".formatted(subject.done)
              + bridges.confirmed().stream().map(Bridge::name).collect(Collectors.joining(", ")));
    } else if (bridges.awaited().isEmpty()) {
      messages.warn(
          "no bridge has reported to the store in the last hour. If one runs, see `beacon status`"
              + " there");
    }
    if (!bridges.ended().isEmpty()) {
      messages.warn(
          "these bridges were killed, or are cut off from the store. They serve no broker, because"
              + " their --store-max-age has passed: "
              + describe(bridges.ended()));
    }
    List<Bridge> known =
        bridges.awaited().stream().filter(each -> !each.equals(BridgeRegister.EARLIER)).toList();
    if (!known.isEmpty()) {
      messages.complain(
          "these bridges have not confirmed it, and may still %s: %s. See `beacon status` there, or stop them, and repeat this command. To forget one that has ended, see \"Revocations\" in the manual's page on the store"
              .formatted(
                  subject.risk,
                  known.stream()
                      .map(RevocationWait::describeAwaited)
                      .collect(Collectors.joining(", "))));
    }
    if (bridges.awaited().contains(BridgeRegister.EARLIER)) {
      messages.complain(
          "a bridge from before the import or the upgrade of the store may have missed this. Stop"
              + " each bridge that is not named here, if there is one. Then say so, once: run"
              + " `beacon store confirm` with this store's --config or --identity-store. Then"
              + " repeat this command");
    }
    return bridges.awaited().isEmpty();
  }

  private static String describeAwaited(Bridge bridge) {
    Instant end = bridge.end();
    return "%s (last report %s, %s, ID %s)"
        .formatted(
            bridge.name(),
            bridge.reported(),
            end == null ? "no known --store-max-age" : "at most until " + end,
            bridge.id());
  }

  private static String describe(List<Bridge> bridges) {
    return bridges.stream()
        .map(bridge -> "%s (last report %s)".formatted(bridge.name(), bridge.reported()))
        .collect(Collectors.joining(", "));
  }
}
