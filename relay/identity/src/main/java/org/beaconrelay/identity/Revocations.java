package org.beaconrelay.identity;

import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.beaconrelay.machines.tunnel.DenyReason;

/// The brokers that this process has seen locked out, or with changed services. They stay so in an
/// older list, which comes from a backup or from a node of the store that lags.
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

  private final Map<String, ServiceList> changedServicesById = new HashMap<>();

  private final Set<String> undone = new TreeSet<>();

  /// Learns from a record that was read or written.
  public synchronized void remember(InvitedBroker broker) {
    if (broker.denied() != null) {
      byId.put(broker.id(), broker.denied());
    }
    ServiceList services = broker.serviceList();
    if (services.changedMs() > 0) {
      changedServicesById.merge(
          broker.id(), services, (one, other) -> other.isLaterThan(one) ? other : one);
    }
    if (broker.invited() != null) {
      invitedByName.merge(
          broker.name(), broker.invited(), (one, other) -> one.isAfter(other) ? one : other);
    }
  }

  /// The same record, but locked out if the broker is known to be, or else with its latest
  /// services.
  public synchronized InvitedBroker applyTo(InvitedBroker broker) {
    DenyReason reason = isReplaced(broker) ? DenyReason.REVOKED : null;
    reason = byId.getOrDefault(broker.id(), reason);
    if (broker.denied() != null) {
      return broker;
    }
    if (reason == null) {
      return withLatestServices(broker);
    }
    undone.add("the revocation of broker " + broker.name());
    return broker.withDenied(reason);
  }

  private InvitedBroker withLatestServices(InvitedBroker broker) {
    ServiceList latest = changedServicesById.get(broker.id());
    if (latest == null || !latest.isLaterThan(broker.serviceList())) {
      return broker;
    }
    undone.add("a change of broker " + broker.name());
    return broker.withServices(latest);
  }

  private boolean isReplaced(InvitedBroker broker) {
    Instant latest = invitedByName.get(broker.name());
    return latest != null && (broker.invited() == null || latest.isAfter(broker.invited()));
  }

  /// The revocations and changes that [#applyTo] has had to restore since the last call, in words
  /// for a message.
  synchronized List<String> takeUndone() {
    List<String> losses = List.copyOf(undone);
    undone.clear();
    return losses;
  }
}
