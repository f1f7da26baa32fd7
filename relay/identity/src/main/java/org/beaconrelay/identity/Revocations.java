package org.beaconrelay.identity;

import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.beaconrelay.endpoint.tunnel.DenyReason;

/// The brokers that this process has seen locked out. They stay so in an older list, which comes
/// from a backup or from a node of the store that lags.
///
/// Versions cannot tell an older list: a rollback gets a new one, and a restored store counts again
/// from that of its backup.
///
/// **Thread:** any.
public final class Revocations {
  private final Map<String, DenyReason> byId = new HashMap<>();

  /// When each name was invited last. That has replaced the earlier brokers of the name, even if
  /// this process never saw their revocation.
  private final Map<String, Instant> invitedByName = new HashMap<>();

  private final Set<String> undoneNames = new TreeSet<>();

  /// Learns from a record that was read or written.
  public synchronized void remember(InvitedBroker broker) {
    if (broker.denied() != null) {
      byId.put(broker.id(), broker.denied());
    }
    if (broker.invited() != null) {
      invitedByName.merge(
          broker.name(), broker.invited(), (one, other) -> one.isAfter(other) ? one : other);
    }
  }

  /// The same record, but locked out if the broker is known to be.
  public synchronized InvitedBroker applyTo(InvitedBroker broker) {
    DenyReason reason = isReplaced(broker) ? DenyReason.REVOKED : null;
    reason = byId.getOrDefault(broker.id(), reason);
    if (reason == null || broker.denied() != null) {
      return broker;
    }
    undoneNames.add(broker.name());
    return broker.withDenied(reason);
  }

  private boolean isReplaced(InvitedBroker broker) {
    Instant latest = invitedByName.get(broker.name());
    return latest != null && (broker.invited() == null || latest.isAfter(broker.invited()));
  }

  /// The names that [#applyTo] has locked out again since the last call.
  synchronized List<String> takeUndone() {
    List<String> names = List.copyOf(undoneNames);
    undoneNames.clear();
    return names;
  }
}
