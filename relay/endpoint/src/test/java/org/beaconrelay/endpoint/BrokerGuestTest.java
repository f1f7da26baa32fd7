package org.beaconrelay.endpoint;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.embedded.EmbeddedChannel;
import java.security.KeyPair;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.beaconrelay.endpoint.pki.CertificateAuthority;
import org.beaconrelay.endpoint.session.MemoryBudget;
import org.beaconrelay.endpoint.tunnel.BridgeTunnel;
import org.beaconrelay.endpoint.tunnel.OpenRequest;
import org.beaconrelay.endpoint.tunnel.PlainSide;
import org.beaconrelay.endpoint.tunnel.RefuseReason;
import org.beaconrelay.endpoint.tunnel.ServiceOffer;
import org.junit.jupiter.api.Test;

/// What a broker can open before and after enrolment.
final class BrokerGuestTest {
  private final RecordingObserver said = new RecordingObserver();
  private final EventRecord events = new EventRecord(said);
  private final ServiceConnector services =
      new ServiceConnector(
          List.of(
              new NamedService("db", new ServiceAddress.Tcp(new HostPort("127.0.0.1", 1))),
              new NamedService("vault", new ServiceAddress.Tcp(new HostPort("127.0.0.1", 1)))),
          null,
          1,
          events);

  private final BrokerQuota quota =
      new BrokerQuota(1, 1, MemoryBudget.ofProcess(), () -> false, events);

  private static BrokerRules onlyVault() {
    return new BrokerRules() {
      @Override
      public boolean issuesCertificates() {
        return true;
      }

      @Override
      public Guest admit(X509Certificate certificate) {
        return new Guest("cluster", Set.of("vault"));
      }

      @Override
      public byte[] certify(X509Certificate certificate, byte[] request) {
        return request;
      }
    };
  }

  private List<RefuseReason> open(BrokerGuest guest, String service) {
    List<RefuseReason> refused = new ArrayList<>();
    guest.connect(
        new OpenRequest(service, null),
        new EmbeddedChannel().eventLoop(),
        new BridgeTunnel.Answer() {
          @Override
          public void onConnected(PlainSide side) {
            throw new AssertionError("nothing listens there");
          }

          @Override
          public void onRefused(RefuseReason reason) {
            refused.add(reason);
          }
        });
    return refused;
  }

  @Test
  void anInvitationOpensNothing() throws Exception {
    BrokerGuest guest =
        new BrokerGuest(onlyVault(), services, events, new EmbeddedChannel(), () -> false);
    assertThat(open(guest, "vault")).containsExactly(RefuseReason.NOT_ALLOWED);

    KeyPair keys = CertificateAuthority.newKeys();
    CertificateAuthority ca = EndpointFixture.IDENTITIES.ca();
    ServiceOffer told =
        guest.admit(ca.issueEnrolment("12ab", keys.getPublic(), Identities.DAY), quota);
    assertThat(told.acceptsNewKey()).isTrue();
    assertThat(open(guest, "vault")).containsExactly(RefuseReason.NOT_ALLOWED);
    assertThat(open(guest, "new-key")).containsExactly(RefuseReason.NOT_ALLOWED);
    said.awaitProblem("refused a connection of broker cluster: the broker has only an");
  }

  @Test
  void aBrokerGetsOnlyItsServices() throws Exception {
    BrokerGuest guest =
        new BrokerGuest(onlyVault(), services, events, new EmbeddedChannel(), () -> false);
    assertThat(guest.admit(EndpointFixture.IDENTITIES.broker().certificate(), quota).names())
        .containsExactly("vault");
    assertThat(open(guest, "db")).containsExactly(RefuseReason.UNKNOWN_SERVICE);
  }
}
