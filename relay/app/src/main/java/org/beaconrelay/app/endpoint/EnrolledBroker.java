package org.beaconrelay.app.endpoint;

import java.io.IOException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import org.beaconrelay.base.pki.Validity;
import org.beaconrelay.endpoint.broker.Broker;
import org.beaconrelay.endpoint.broker.Enroller;
import org.beaconrelay.identity.IdentityStatus;
import org.beaconrelay.identity.IdentityStatus.InvitationEnd;
import org.beaconrelay.identity.invitation.BrokerMembership;

/// The certificate of a broker that was invited. Its bridge issues it.
public record EnrolledBroker(Broker broker, BrokerMembership membership) implements KeptIdentity {
  @Override
  public Instant renewalTime() {
    return membership.renewalTime();
  }

  @Override
  public Duration renewalSpread() {
    return membership.canWait(broker.enroller().renewalSpread(), Instant.now());
  }

  @Override
  public Instant urgentTime() {
    return membership.urgentTime();
  }

  @Override
  public boolean hasExpired(Instant now) {
    X509Certificate own = membership.certificate();
    return own != null && now.isAfter(own.getNotAfter().toInstant());
  }

  @Override
  public void renew(CheckedEndpoint config, boolean isEarly) throws IOException {
    // A long search at a relay that is gone would delay the move to the next one.
    boolean mayMove = hasNextRelay();
    BrokerMembership.Bridge bridge =
        mayMove ? broker.enroller()::certifyOnce : broker.enroller()::certify;
    membership.setRelayInEffect(config.relays().passedOn()); // a reload can have changed them
    if (isEarly) {
      membership.renewEarly(bridge, InstantSource.system());
    } else {
      membership.renew(bridge, InstantSource.system());
    }
  }

  /// See [Enroller#probe].
  void probe(CheckedEndpoint config) throws IOException {
    broker.enroller().probe(config.route(), membership.enrolmentIdentity());
  }

  @Override
  public Map<String, String> relay() {
    return membership.relay();
  }

  @Override
  public boolean hasNextRelay() {
    return membership.nextRelay() != null;
  }

  @Override
  public void use(CheckedEndpoint config) throws IOException {
    broker.renew(membership.identity(Instant.now()), config.route());
    membership.setRelayInEffect(config.relays().passedOn());
  }

  @Override
  public IdentityStatus status() {
    X509Certificate invitation = membership.reusableInvitation();
    if (invitation == null) {
      return IdentityStatus.NONE;
    }
    Instant end = invitation.getNotAfter().toInstant();
    Duration lifetime = Duration.between(Validity.issued(invitation), end);
    return new IdentityStatus(null, List.of(new InvitationEnd("", end, lifetime)), null);
  }
}
