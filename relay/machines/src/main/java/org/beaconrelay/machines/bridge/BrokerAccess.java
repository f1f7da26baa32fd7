package org.beaconrelay.machines.bridge;

import java.util.function.Supplier;
import org.beaconrelay.machines.Timeouts;
import org.beaconrelay.machines.tunnel.DenyReason;
import org.beaconrelay.machines.tunnel.SecuredLink;
import org.beaconrelay.machines.tunnel.ServiceOffer;
import org.jspecify.annotations.Nullable;

/// The access rights of the broker at one tunnel: whether it is admitted, and which services it may
/// reach. This class only decides; the plan acts on the decision.
///
/// A connection needs three things at its start, and again after it has queued: the rules have
/// admitted the broker, they allow it that service, and no certificate of the tunnel has expired.
///
/// | state | leads to | when |
/// |---|---|---|
/// | UNCHECKED | ADMITTED | the rules allow the broker |
/// | UNCHECKED, ADMITTED | DENIED | they deny it, or have not answered for too long |
///
/// **Thread:** the loop of the plan, except where a method says otherwise.
final class BrokerAccess {
  /// The result of the access checks so far.
  private enum State {
    UNCHECKED,
    ADMITTED,
    DENIED
  }

  /// The reason why a connection may not begin.
  ///
  /// @param problem the line for the operator
  record Objection(Refusal reason, String problem) {}

  private final SecuredLink link;
  private final int authority;
  private final Credentials credentials;
  private final Supplier<ServiceTable<?>> table;
  private final boolean isRevocable;

  private volatile State state = State.UNCHECKED;
  private volatile String name = "";

  /// The services that the broker was offered in this tunnel. They never change, so a name keeps
  /// its meaning.
  private volatile ServiceOffer services = ServiceOffer.NONE;

  /// The broker's rights at the last check; null before the first, and for an enrolment.
  private @Nullable ServiceRights rights;

  private boolean isBeingChecked;

  /// Whether a check is needed, even if one is running: that may have read the rules too early.
  private boolean isStale = true;

  /// The number of check intervals without a result. Counted instead of timed, so that a process
  /// that was suspended gets time to check again.
  private int uncheckedRounds;

  /// @param authority the index of the bridge CA that has signed the certificate
  /// @param table the services that the bridge has at the moment
  /// @param isRevocable see [BridgeLimits#revokes]
  BrokerAccess(
      SecuredLink link,
      int authority,
      Credentials credentials,
      Supplier<ServiceTable<?>> table,
      boolean isRevocable) {
    this.link = link;
    this.authority = authority;
    this.credentials = credentials;
    this.table = table;
    this.isRevocable = isRevocable;
  }

  // ---- verdicts

  /// Any thread.
  boolean isAdmitted() {
    return state == State.ADMITTED;
  }

  /// @param service as the broker has named it
  /// @return null if the broker may connect to it now
  @Nullable Objection mayOpen(String service) {
    // By its name, a broker also gets a service that is newer than its tunnel.
    Service named = service.equals(ServiceOffer.NO_DEFAULT) ? null : table.get().find(service);
    boolean isAllowed = named != null && mayUse(named);
    if (services.names().isEmpty() && !isAllowed) {
      return object(
          Refusal.NO_ACCESS,
          "it may use none of the services that the bridge offers. To give it one: beacon change"
              + " NAME --services …");
    }
    if (!isAdmitted()) {
      return object(Refusal.NO_ACCESS, "its access has ended");
    }
    if (!link.isCertified()) {
      return object(Refusal.NO_ACCESS, "a certificate of its tunnel has expired");
    }
    if (services.has(service)) {
      String meant = services.resolve(service);
      Service row = table.get().find(meant);
      // A named service can be called like the default one that the broker means.
      if (row == null || (service.isEmpty() && !row.isDefault())) {
        return object(
            Refusal.NO_SUCH_SERVICE, "a reload has removed the service \"%s\"".formatted(meant));
      }
      return mayUse(row) ? null : forbid(meant);
    }
    ServiceOffer offer = table.get().offer();
    if (named != null) {
      return isAllowed ? null : forbid(service);
    }
    boolean hasDefault = !offer.defaultName().isEmpty();
    if (hasDefault && (service.isEmpty() || service.equals(ServiceOffer.NO_DEFAULT))) {
      return forbid(offer.defaultName());
    }
    if (!hasDefault && (service.isEmpty() || ServiceOffer.isPort(service))) {
      return object(
          Refusal.NO_SUCH_SERVICE,
          ("it asks for the default service, but this bridge has no --service without a name. Add"
                  + " one, or write --listen ADDRESS=NAME at the broker, which may use %s")
              .formatted(services));
    }
    return new Objection(
        Refusal.NO_SUCH_SERVICE,
        "%s asked for the service \"%s\", but this bridge offers %s"
            .formatted(this, service, services));
  }

  /// Whether the rules allow the broker this service.
  boolean mayUse(Service service) {
    return rights != null && rights.allow(service);
  }

  private Objection forbid(String service) {
    return object(
        Refusal.NOT_ALLOWED,
        "it may not use the service \"%s\". To allow that: beacon change NAME --services …"
            .formatted(service));
  }

  private Objection object(Refusal reason, String why) {
    return new Objection(reason, "refused a connection of %s: %s".formatted(this, why));
  }

  /// Whether this tunnel may take over the connections of a session, whose secret id it has shown.
  /// Otherwise a revoked broker could pass its connections to another one.
  ///
  /// @param owner the access of the session's newest tunnel
  boolean mayResume(BrokerAccess owner) {
    return authority == owner.authority
        && (!isRevocable || credentials.subject().equals(owner.credentials.subject()));
  }

  /// Whether a denial spares the connections of this tunnel, because the broker has renewed its
  /// certificate.
  ///
  /// @param newest the access of the newest tunnel of the same session
  boolean isRenewedBy(BrokerAccess newest, DenyReason reason) {
    return reason == DenyReason.EXPIRED && newest != this && newest.link.isCertified();
  }

  // ---- checks against the rules

  /// Requests a new check, because the rules may have changed.
  void markStale() {
    isStale = true;
  }

  private boolean needsCheck() {
    return isStale || !link.isCertified();
  }

  /// Whether the access needs no attention until the rules change, or the next round of checks
  /// comes. A certificate that expires within two rounds is watched, so that its expiry cannot fall
  /// between two.
  boolean isSettled() {
    return state == State.DENIED
        || (isChecked() && !link.expiresWithin(2 * Timeouts.ACCESS_ROUND_MS));
  }

  /// Whether the broker is denied, or has the result of a check that began after the last
  /// [#markStale].
  boolean isChecked() {
    return state == State.DENIED || (!isStale && !isBeingChecked);
  }

  /// @return false if a check is running, or none is needed
  boolean beginCheck() {
    if (isBeingChecked || state == State.DENIED || !needsCheck()) {
      return false;
    }
    isBeingChecked = true;
    isStale = false;
    return true;
  }

  /// Counts one [Timeouts#ACCESS_CHECK_MS].
  ///
  /// @return whether access ends now, because the rules have not answered for too long
  boolean timesOut() {
    if (state == State.DENIED
        || !(isBeingChecked || needsCheck())
        || ++uncheckedRounds * Timeouts.ACCESS_CHECK_MS <= Timeouts.UNCHECKED_MS) {
      return false;
    }
    state = State.DENIED;
    return true;
  }

  /// @param allowed the services that the broker may use
  /// @return whether this admits the broker. A denial is final for a tunnel.
  boolean onAllowed(String brokerName, ServiceRights allowed) {
    isBeingChecked = false;
    uncheckedRounds = 0;
    rights = credentials.enrols() ? null : allowed;
    if (state != State.UNCHECKED) {
      return false;
    }
    name = brokerName;
    services = nextOffer();
    state = State.ADMITTED;
    return true;
  }

  /// Whether a new tunnel of the broker would be offered other services than this one.
  boolean isOutdated() {
    return !nextOffer().equals(services);
  }

  /// Whether a new tunnel would have another default service than this one, or none.
  boolean hasOtherDefault() {
    return !nextOffer().defaultName().equals(services.defaultName());
  }

  private ServiceOffer nextOffer() {
    return rights == null ? ServiceOffer.NONE : table.get().offer().limitedTo(rights.listed());
  }

  void onDenied() {
    isBeingChecked = false;
    state = State.DENIED;
  }

  /// @return whether the tunnel has to end. An admitted broker stays until it [#timesOut].
  boolean onCheckFailed() {
    isBeingChecked = false;
    isStale = true;
    return state == State.UNCHECKED;
  }

  // ---- what is known of the broker

  /// The services that the broker was offered in this tunnel.
  ServiceOffer services() {
    return services;
  }

  /// The service that the broker means by a name, whether or not it may use it. Any thread.
  String meaningOf(String service) {
    if (services.has(service)) {
      return services.resolve(service);
    }
    return table.get().offer().resolve(service.equals(ServiceOffer.NO_DEFAULT) ? "" : service);
  }

  /// Empty if the broker has no name, or was never admitted. Any thread.
  String name() {
    return name;
  }

  /// The name for messages. Any thread.
  @Override
  public String toString() {
    return name.isEmpty() ? "a broker" : "broker " + name;
  }
}
