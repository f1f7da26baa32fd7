package org.beaconrelay.endpoint;

import io.netty.channel.Channel;
import io.netty.channel.EventLoop;
import java.io.IOException;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import org.beaconrelay.endpoint.tunnel.BridgeTunnel;
import org.beaconrelay.endpoint.tunnel.CertificateExpiry;
import org.beaconrelay.endpoint.tunnel.DeniedException;
import org.beaconrelay.endpoint.tunnel.DenyReason;
import org.beaconrelay.endpoint.tunnel.OpenRequest;
import org.beaconrelay.endpoint.tunnel.RefuseReason;
import org.beaconrelay.endpoint.tunnel.ServiceOffer;
import org.beaconrelay.protocol.EnrolmentMark;
import org.jspecify.annotations.Nullable;

/// The access that the certificate of one tunnel gives to the services of a bridge. It decides
/// about each connection that begins there, and allows none until the certificate is checked.
///
/// **Thread:** any.
final class BrokerGuest implements BridgeTunnel.Services {
  /// Access ends if the rules could not be read for so long, because it may have been revoked.
  static final int MAX_UNCHECKED_S = 30;

  private record Admission(
      X509Certificate certificate, String name, ServiceOffer offer, BrokerQuota quota) {}

  private final BrokerRules rules;
  private final ServiceConnector services;
  private final EventRecord events;
  private final Channel tunnel;
  private final BooleanSupplier hasStopped;
  private final AtomicInteger uncheckedS = new AtomicInteger();
  private volatile @Nullable Admission admission;
  private volatile boolean denied;

  /// @param hasStopped whether the bridge takes no more connections, and the broker must know that
  BrokerGuest(
      BrokerRules rules,
      ServiceConnector services,
      EventRecord events,
      Channel tunnel,
      BooleanSupplier hasStopped) {
    this.rules = rules;
    this.services = services;
    this.events = events;
    this.tunnel = tunnel;
    this.hasStopped = hasStopped;
  }

  /// Checks the certificate of the broker, when the end-to-end handshake is done.
  ///
  /// @return what it is told; it can use no service if it has only an enrolment certificate
  ServiceOffer admit(X509Certificate shown, BrokerQuota quota) throws IOException {
    BrokerRules.Guest guest = rules.admit(shown);
    boolean enrols = EnrolmentMark.isOn(shown);
    ServiceOffer offer =
        enrols ? new ServiceOffer(List.of()) : services.offer().limitedTo(guest.services());
    admission = new Admission(shown, guest.name(), offer, quota);
    return enrols ? ServiceOffer.ENROLMENT : offer;
  }

  /// Checks it again: it could have been revoked, or have expired. Blocks.
  void check() throws IOException {
    Admission known = admission;
    if (known != null) {
      try {
        rules.admit(known.certificate());
        uncheckedS.set(0);
      } catch (DeniedException e) {
        denied = true;
        throw e;
      }
    }
  }

  /// Counts a second since the last successful check. This is no clock, so that a host that was
  /// suspended gets the time to check again.
  ///
  /// @return whether access ends
  boolean countUnchecked() {
    return uncheckedS.incrementAndGet() > MAX_UNCHECKED_S;
  }

  /// What its operator calls it; empty if it has no name, or is not admitted.
  String name() {
    Admission known = admission;
    return known == null ? "" : known.name();
  }

  /// The broker must be admitted.
  BrokerQuota quota() {
    return Objects.requireNonNull(admission).quota();
  }

  /// Whether this broker may continue a session of the other, if it knows the session's id. The
  /// subject of an invited broker is its id. With certificate files, it can change at a renewal.
  boolean mayContinue(BrokerGuest other) {
    return !rules.issuesCertificates() || isSameAs(other);
  }

  /// Whether both have the same certificate, or another one for the same subject.
  boolean isSameAs(BrokerGuest other) {
    Admission one = admission;
    Admission another = other.admission;
    return one != null
        && another != null
        && one.certificate()
            .getSubjectX500Principal()
            .equals(another.certificate().getSubjectX500Principal());
  }

  /// How messages name it.
  @Override
  public String toString() {
    return name().isEmpty() ? "a broker" : "broker " + name();
  }

  @Override
  public void connect(OpenRequest request, EventLoop loop, BridgeTunnel.Answer answer) {
    Admission known = admission;
    if (known == null || known.offer().names().isEmpty()) {
      refuse(
          answer,
          "the broker has only an invitation, or may use none of the services that the bridge"
              + " offers");
    } else if (denied) {
      refuse(answer, "its access has ended");
    } else if (CertificateExpiry.hasPassed(tunnel)) {
      refuse(answer, "a certificate of its tunnel has expired");
    } else if (hasStopped.getAsBoolean()) {
      refuse(answer, "this process takes no new connections");
    } else {
      services.connect(request, known.offer(), known.quota(), loop, answer);
    }
  }

  private void refuse(BridgeTunnel.Answer answer, String why) {
    events.onRefused(CallerRefusal.of(RefuseReason.NOT_ALLOWED));
    events.onProblem("refused a connection of %s: %s".formatted(this, why));
    answer.onRefused(RefuseReason.NOT_ALLOWED);
  }

  @Override
  public byte[] certify(byte[] request) throws IOException {
    Admission known = admission;
    if (known == null) {
      throw new DeniedException("a broker", DenyReason.BAD_REQUEST);
    }
    try {
      return rules.certify(known.certificate(), request);
    } catch (IOException e) {
      events.onProblem(
          e instanceof DeniedException
              ? String.valueOf(e.getMessage())
              : "cannot issue a certificate: " + ErrorText.of(e));
      throw e;
    }
  }
}
