package org.beaconrelay.identity.simulation;

import java.io.IOException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.beaconrelay.base.pki.CertificateAuthority;
import org.beaconrelay.base.pki.PkiException;
import org.beaconrelay.identity.Enrolments;
import org.beaconrelay.identity.invitation.BrokerMembership;
import org.beaconrelay.identity.invitation.CertificateRequest;
import org.beaconrelay.identity.invitation.Invitation;
import org.beaconrelay.identity.invitation.IssuedCertificates;
import org.jspecify.annotations.Nullable;

/// An invitation with its real broker, perhaps a thief, and what the history has done to them.
final class SimBroker {
  static final long NEVER = Long.MAX_VALUE;

  final String name;
  final Invitation invitation;

  /// The list of its invitation, and then the list of each `beacon change` that may have hit it. An
  /// empty one means all.
  final List<Set<String>> services = new ArrayList<>();

  /// The latest of these that the store is known to have.
  Saved saved = new Saved(0, 0);

  /// @param index in [#services]
  record Saved(int index, long sinceNs) {}

  /// Since when the store has its revocation or lockout.
  long revokedNs = NEVER;

  /// False once anything may have ended its access by right.
  boolean isInnocent = true;

  /// False if a restore may have removed it.
  boolean isListed = true;

  /// Whether a bridge may remember a lockout. Its denial then says nothing of the store.
  boolean wasLockedOut;

  boolean isBusy;

  private final BrokerMembership membership;
  private final SimTime time;
  private @Nullable X509Certificate stolenEnrolment;
  private @Nullable X509Certificate stolenCertificate;

  /// When it or its thief has last asked for a certificate. The answer may have been lost.
  private Instant askedAt = Instant.MIN;

  private Instant renewedAt = Instant.MIN;

  /// Since the theft, or the last restore.
  private int ownRenewals;

  private int thiefRenewals;

  SimBroker(String name, Set<String> services, Invitation invitation, SimTime time)
      throws PkiException {
    this.name = name;
    this.services.add(services);
    this.invitation = invitation;
    this.time = time;
    this.membership = BrokerMembership.open(null, invitation, time.instant());
    membership.setToken(() -> SimBridge.GOOD_TOKEN);
    membership.setRelayInEffect(Enrolments.RELAY);
  }

  List<X509Certificate> certificates() {
    return Stream.of(membership.certificate(), stolenCertificate).filter(Objects::nonNull).toList();
  }

  boolean hasInvitationEnded() {
    return invitation.certificate().getNotAfter().toInstant().isBefore(time.instant());
  }

  /// Whether a certificate of it can still give access. A renewal keeps earlier ones in use, unless
  /// the invitation has a login.
  boolean mayBeValid(X509Certificate shown) {
    Instant now = time.instant();
    return !now.isAfter(askedAt.plus(Enrolments.LIFETIME))
        && !(membership.needsToken() && now.isAfter(shown.getNotAfter().toInstant()));
  }

  private byte[] ask(SimBridge bridge, X509Certificate shown, byte[] request) throws IOException {
    askedAt = time.instant(); // other bridges can see the renewal before it has ended
    try {
      return bridge.certify(shown, request);
    } finally {
      askedAt = time.instant();
    }
  }

  boolean canRenewAt(Instant when) {
    return !membership.enrolmentIdentity().certificate().getNotAfter().toInstant().isBefore(when);
  }

  /// @param isEarly as on SIGHUP, and with a report
  void renew(SimBridge bridge, boolean isEarly, boolean losesAnswer) throws IOException {
    BrokerMembership.Bridge asked =
        (shown, request) -> {
          byte[] answer = ask(bridge, shown.certificate(), request.create());
          if (losesAnswer) {
            throw new IOException("the answer is lost");
          }
          return answer;
        };
    boolean mayKeepKey = isEarly && time.instant().isBefore(renewedAt.plus(Duration.ofHours(1)));
    if (isEarly) {
      membership.renewEarly(asked, time);
    } else {
      membership.renew(asked, time);
    }
    renewedAt = time.instant();
    ownRenewals += mayKeepKey ? 0 : 1;
  }

  /// The thief has copied the broker's directory, or the invitation before its use, but no token.
  void renewAsThief(SimBridge bridge) throws IOException {
    if (stolenEnrolment == null) {
      stolenEnrolment = membership.enrolmentIdentity().certificate();
      stolenCertificate = membership.certificate();
      forgetRenewals();
      isInnocent &= invitation.reusable();
    }
    IssuedCertificates issued =
        IssuedCertificates.parse(
            ask(
                bridge,
                stolenEnrolment,
                CertificateRequest.make(
                    CertificateAuthority.newKeys(), membership.needsToken() ? "wrong" : "")));
    stolenEnrolment = Objects.requireNonNullElse(issued.enrolment(), stolenEnrolment);
    stolenCertificate = issued.certificate();
    thiefRenewals++;
  }

  void forgetRenewals() {
    ownRenewals = 0;
    thiefRenewals = 0;
  }

  boolean isTheftUnnoticed() {
    return switch (invitation.kind()) {
      case ONE_TIME -> Math.min(ownRenewals, thiefRenewals) >= 2;
      case REUSABLE -> false;
      case JOIN -> thiefRenewals > 0;
    };
  }
}
