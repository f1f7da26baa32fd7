package org.beaconrelay.endpoint.broker;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.BooleanSupplier;
import org.beaconrelay.endpoint.machine.Timeouts;
import org.beaconrelay.protocol.BridgeTag;

/// Chooses the bridge for an enrolment after another has failed, such as one that cannot reach its
/// store. A relay pairs the newest link, which is that of the bridge that was used last. Without a
/// tag, every attempt would meet the same one. Also chooses how long an attempt waits at one of
/// several relays.
///
/// **Thread:** any.
final class EnrolmentChoice {
  private static final int QUEUE_FACTOR = 5;
  private static final long MAX_WAIT_MS = 60_000;

  private final Set<Integer> triedTags = new HashSet<>();
  private final BooleanSupplier isOfFleet;
  private boolean hasFailed;
  private long waitMs = Timeouts.PAIRING_HEAD_START_MS;

  /// @param isOfFleet whether the bridges have many brokers
  EnrolmentChoice(BooleanSupplier isOfFleet) {
    this.isOfFleet = isOfFleet;
  }

  /// How long to wait for a listed bridge. It is also a minimum for the handshake's timeout. In a
  /// fleet, a slow answer usually means load, not a fault.
  long patienceMs() {
    return isOfFleet.getAsBoolean()
        ? Timeouts.QUEUED_HEAD_START_MS
        : Timeouts.PAIRING_HEAD_START_MS;
  }

  /// How long a link waits for any bridge, before the next relay is tried.
  synchronized long waitMs() {
    return Math.max(waitMs, patienceMs());
  }

  /// Brokers that leave a queue early cost the relays a handshake each time, and get no further.
  ///
  /// @param wasQueued whether the link has waited behind many other brokers
  synchronized void onWaitTimeout(boolean wasQueued) {
    waitMs =
        wasQueued ? Math.min(QUEUE_FACTOR * waitMs, MAX_WAIT_MS) : Timeouts.PAIRING_HEAD_START_MS;
  }

  /// Whether the last attempt has failed at a bridge. Only then a list is worth its link.
  synchronized boolean hasFailed() {
    return hasFailed;
  }

  /// Takes the listed bridges in turn, beginning with the one that was used least lately.
  ///
  /// @param listed those of newer links first
  synchronized BridgeTag next(List<Integer> listed) {
    if (listed.size() < 2) {
      return BridgeTag.NONE;
    }
    triedTags.retainAll(listed);
    if (triedTags.size() == listed.size()) {
      triedTags.clear();
    }
    int tag =
        listed.reversed().stream()
            .filter(each -> !triedTags.contains(each))
            .findFirst()
            .orElseThrow();
    triedTags.add(tag);
    return BridgeTag.of(tag);
  }

  synchronized void onFailure() {
    hasFailed = true;
  }

  synchronized void onSuccess() {
    hasFailed = false;
    waitMs = Timeouts.PAIRING_HEAD_START_MS;
    triedTags.clear();
  }
}
