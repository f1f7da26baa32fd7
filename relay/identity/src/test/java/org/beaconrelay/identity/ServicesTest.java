package org.beaconrelay.identity;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.beaconrelay.identity.Enrolments.certificateOf;

import java.io.IOException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.beaconrelay.base.net.HostPort;
import org.beaconrelay.endpoint.bridge.NamedService;
import org.beaconrelay.endpoint.bridge.ServiceAddress;
import org.beaconrelay.identity.invitation.BrokerMembership;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.EnumSource;

/// Which services an invitation gets, and how they change.
@ParameterizedClass
@EnumSource(Enrolments.Form.class)
final class ServicesTest {
  @RegisterExtension private final Enrolments site;

  ServicesTest(Enrolments.Form form) {
    site = new Enrolments(form);
  }

  private record Bridge(BridgeIdentity identity, OfferedServices offered) {
    void refresh() throws IOException {
      offered.keepUp(identity.refresh());
    }
  }

  /// @param services the empty name is the default service, on port 8200
  private Bridge start(String... services) throws Exception {
    BridgeIdentity identity = site.another();
    ServiceAddress address = new ServiceAddress.Tcp(new HostPort("127.0.0.1", 8200));
    OfferedServices offered =
        new OfferedServices(
            identity, Stream.of(services).map(name -> new NamedService(name, address)).toList());
    offered.publish();
    return new Bridge(identity, offered);
  }

  private static void run(int rounds, Bridge... bridges) throws IOException {
    for (int round = 0; round < rounds; round++) {
      for (Bridge bridge : bridges) {
        bridge.refresh();
      }
    }
  }

  private X509Certificate invite(String name) throws Exception {
    BridgeIdentity command = site.another();
    return command.invite(name, null, false, Duration.ofHours(1)).certificate();
  }

  private void change(String name, String... services) throws Exception {
    site.pass(Duration.ofSeconds(1));
    site.another().changeServices(List.of(name), Set.of(services));
  }

  private Set<String> servicesOf(X509Certificate broker) throws IOException {
    site.folder().refresh();
    return site.bridge().admit(broker).services();
  }

  private InvitedBroker saved(X509Certificate broker) throws Exception {
    return Objects.requireNonNull(site.another().find(BridgeIdentity.idOf(broker)));
  }

  @Test
  void anInvitationGetsTheServicesOfAllBridgesOfItsDay() throws Exception {
    start("", "db");
    start("mail");
    X509Certificate broker = invite("broker");
    start("later").refresh();

    assertThat(servicesOf(broker)).containsExactly("db", "default:8200", "mail");
  }

  @Test
  void aRemovedServiceLeavesTheOfferAndThoseOfRunningBridgesStay() throws Exception {
    start("vault", "removed");
    Bridge other = start("db");
    Bridge restarted = start("vault");

    for (int round = 0; round < 2 + OfferedServices.ANSWER_ROUNDS; round++) {
      run(1, restarted, other);
      assertThat(site.another().offered()).contains("db", "vault");
    }
    assertThat(site.another().offered()).containsExactly("db", "vault");

    run(30, restarted); // the other one has ended
    assertThat(site.another().offered()).containsExactly("vault");
  }

  @Test
  void theNumberedWordsOfEarlierReleasesAreNoServicesAndStay() throws Exception {
    site.folder().changeText("services", _ -> "!vault#0 default:8200 default:8200#2 vault#1\n");

    run(OfferedServices.ANSWER_ROUNDS + 2, start("db"));

    assertThat(servicesOf(invite("broker"))).containsExactly("db");
    assertThat(site.another().readText("services"))
        .isEqualTo("!vault#0 db default:8200#2 vault#1\n");
  }

  /// A bridge of 0.8.0 needs `~*`, or it gives a listener without a name the only listed service.
  @Test
  void aWordWithATildeGivesNoAccess() throws Exception {
    X509Certificate broker = site.invite("broker").certificate();
    ServiceList stored = new ServiceList(new TreeSet<>(Set.of("@1", "db", "~*", "~vault")));
    site.another().changeNamed(Set.of("broker"), each -> each.withServices(stored));
    assertThat(servicesOf(broker)).containsExactly("db");

    change("broker", "mail");

    assertThat(servicesOf(broker)).containsExactly("mail");
    assertThat(saved(broker).toText()).contains("~*").doesNotContain("~vault");
  }

  @Test
  void bridgesWithTheSameServicesWriteNothing() throws Exception {
    Bridge first = start("", "db");
    Bridge second = start("db", "");
    site.store.requests.clear();
    if (site.store.entries.isEmpty()) { // a directory
      site.setWritable(false);
    }

    for (int round = 0; round < 30; round++) {
      first.offered().keepUp(List.of());
      second.offered().keepUp(List.of());
    }

    assertThat(site.store.requests).isEmpty();
  }

  @Test
  void anInvitationBeforeAnyOfferGetsThatOfTheFirstBridge() throws Exception {
    X509Certificate early = invite("early");
    X509Certificate chosen = invite("chosen");
    X509Certificate all = site.invite("all").certificate();
    assertThat(saved(early).toText()).contains("\nservices=\n");
    change("chosen", "db");

    start("vault").refresh();
    start("vault", "later").refresh();

    assertThat(servicesOf(early)).containsExactly("vault");
    assertThat(servicesOf(chosen)).containsExactly("db");
    assertThat(servicesOf(all)).isEmpty();
  }

  @Test
  void aChangeReachesARunningBridgeAndOutlastsARenewal() throws Exception {
    BrokerMembership member = site.enrol("broker");
    X509Certificate broker = certificateOf(member, site.now);
    X509Certificate other = site.invite("other").certificate();
    assertThat(servicesOf(broker)).isEmpty();
    long revision = site.bridge().revision();

    change("broker", "vault");
    site.folder().refresh();

    assertThat(site.bridge().revision()).isNotEqualTo(revision);
    site.renew(member);
    assertThat(servicesOf(broker)).containsExactly("vault");
    assertThat(servicesOf(other)).isEmpty();
  }

  @Test
  void aBridgeKeepsAChangeThroughARestoreAndWritesItBack() throws Exception {
    X509Certificate broker = site.invite("broker").certificate();
    Enrolments.Backup backup = site.backUp();
    change("broker", "vault");
    site.folder().refresh();

    backup.restore();

    assertThat(servicesOf(broker)).containsExactly("vault");
    assertThat(site.folder().takeUndone()).containsExactly("a change of broker broker");

    assertThat(saved(broker).serviceList()).hasToString("vault");
  }

  @Test
  void aListCanBecomeAllAgainAlsoByAClockThatIsBehind() throws Exception {
    start("", "db");
    X509Certificate broker = site.invite("broker").certificate();
    change("broker", "mail");
    site.folder().refresh();
    site.pass(Duration.ofMinutes(-5));

    change("broker");

    assertThat(servicesOf(broker)).isEmpty();
    assertThat(site.folder().takeUndone()).isEmpty();
    assertThat(InvitedBroker.parse("0", saved(broker).toText()).laterFields()).isEmpty();
  }

  @Test
  void aBridgeConfirmsAChangeWhenItHasReadIt() throws Exception {
    if (site.store.entries.isEmpty()) {
      return; // the bridges of a directory confirm nothing
    }
    site.invite("broker");
    site.folder().register("host/1", () -> true);
    site.folder().refresh();
    BridgeIdentity command = site.another();
    command.changeServices(List.of("broker"), Set.of("db"));
    assertThat(command.awaitChange(Duration.ZERO, new RecordedMessages())).isFalse();
    site.folder().refresh();
    assertThat(command.awaitChange(Duration.ZERO, new RecordedMessages())).isTrue();
  }

  @Test
  void aChangeThatCannotBeMadeForAllChangesNone() throws Exception {
    X509Certificate broker = site.invite("broker").certificate();
    site.invite("gone");
    site.folder().revoke("gone");

    for (String name : List.of("gone", "unknown")) {
      assertThatThrownBy(() -> site.another().changeServices(List.of("broker", name), Set.of("db")))
          .hasMessageContaining("name number 2");
    }
    assertThat(saved(broker).services()).isEmpty();
  }
}
