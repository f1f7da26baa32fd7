package org.beaconrelay.identity;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.beaconrelay.endpoint.bridge.NamedService;
import org.beaconrelay.endpoint.bridge.ServiceAddress;
import org.beaconrelay.endpoint.net.HostPort;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.EnumSource;

/// Which services a listener without a name can be meant for.
@ParameterizedClass
@EnumSource(Enrolments.Form.class)
final class ServiceHistoryTest {
  @RegisterExtension private final Enrolments site;

  ServiceHistoryTest(Enrolments.Form form) {
    site = new Enrolments(form);
  }

  /// Runs a bridge until the services of all earlier ones have left the offer.
  ///
  /// @param services the empty name is the default service, on port 8200
  private void offerOnly(String... services) throws Exception {
    BridgeIdentity identity = site.another();
    ServiceAddress address = new ServiceAddress.Tcp(new HostPort("127.0.0.1", 8200));
    OfferedServices offered =
        new OfferedServices(
            identity, Stream.of(services).map(name -> new NamedService(name, address)).toList());
    for (int round = 0; round < OfferedServices.ANSWER_ROUNDS + 2; round++) {
      offered.keepUp(identity.refresh());
    }
    assertThat(OfferedServices.of(site.another())).hasSameSizeAs(services);
  }

  /// @param services none for all
  private X509Certificate invite(String... services) throws Exception {
    return site.another()
        .invite("broker", new TreeSet<>(Set.of(services)), true, Duration.ofHours(1))
        .certificate();
  }

  private void change(String... services) throws Exception {
    site.pass(Duration.ofSeconds(1));
    site.another().changeServices(List.of("broker"), Set.of(services));
  }

  private Set<String> meant(X509Certificate broker) throws IOException {
    site.folder().refresh();
    site.folder().loadOffered();
    return site.bridge().admit(broker).earlier();
  }

  @Test
  void aRemovedDefaultServiceIsRemembered() throws Exception {
    offerOnly("", "db");
    X509Certificate broker = invite();
    offerOnly("db");

    assertThat(meant(broker)).contains("default:8200");
  }

  @Test
  void anAdmissionUsesTheHistoryOfTheLastRefresh() throws Exception {
    NamedService vault = new NamedService("vault", new ServiceAddress.Unix("/vault"));
    new OfferedServices(site.folder(), List.of(vault)).publish();
    X509Certificate broker = invite();
    Path file = site.directory().resolve("services");
    Files.deleteIfExists(file);
    Files.createDirectory(file); // not even root can read that

    assertThat(site.bridge().admit(broker).earlier()).containsExactly("vault");
  }

  /// A bridge that takes over admits brokers before it records its own services.
  @Test
  void anAdmissionBeforeTheFirstRefreshHasTheStoredHistory() throws Exception {
    offerOnly("vault");
    X509Certificate broker = invite();
    offerOnly("db");

    InvitedBrokers successor = Enrolments.rulesOf(site.another(), Logins.NONE);

    assertThat(successor.admit(broker).earlier()).containsExactly("vault");
  }

  @Test
  void aHistoryThatCouldNeverBeReadIsNotTakenForAnEmptyOne() throws Exception {
    if (site.folder().isInStore()) {
      return; // there the history comes with the list
    }
    X509Certificate broker = invite();
    Path file = Files.createDirectory(site.directory().resolve("services"));

    assertThatIOException().isThrownBy(() -> site.bridge().admit(broker));

    Files.delete(file);
    assertThat(site.bridge().admit(broker).name()).isEqualTo("broker");
  }

  @Test
  void aReplacedServiceIsRemembered() throws Exception {
    offerOnly("vault");
    X509Certificate broker = invite();
    offerOnly("db");

    assertThat(meant(broker)).containsExactly("vault");
  }

  @Test
  void aLaterServiceLeavesNoTraceUnlessItIsTheDefaultInPlaceOfTheFirst() throws Exception {
    offerOnly("vault");
    X509Certificate broker = invite();
    offerOnly("vault", "db");
    assertThat(meant(broker)).containsExactly("vault");

    offerOnly("vault", "");
    assertThat(meant(broker)).containsExactly("vault");

    offerOnly("");
    offerOnly("vault");
    assertThat(meant(broker)).containsExactly("default:8200", "vault");
  }

  @Test
  void servicesThatABrokerNeverHadDoNotCount() throws Exception {
    offerOnly("", "vault");
    offerOnly("", "vault", "db");

    assertThat(meant(invite("db", "planned"))).containsExactly("db");
  }

  @Test
  void aChangeOfTheListKeepsWhatWasMeant() throws Exception {
    offerOnly("vault");
    offerOnly("vault", "db");
    X509Certificate broker = invite("db");

    change("vault");
    assertThat(meant(broker)).containsExactly("db");
    assertThat(site.bridge().admit(broker).services()).containsExactly("vault");
    change();
    assertThat(meant(broker)).containsExactly("db");
  }

  @Test
  void aNarrowerListKeepsTheFirstService() throws Exception {
    offerOnly("vault");
    X509Certificate broker = invite();
    offerOnly("vault", "db");

    change("vault");
    assertThat(meant(broker)).containsExactly("vault");
  }

  @Test
  void aDefaultServiceIsMeantIfTheInvitationListsIt() throws Exception {
    offerOnly("vault");
    offerOnly("vault", "");

    assertThat(meant(invite("vault", "default:8200"))).contains("default:8200");
  }

  @Test
  void aDefaultServiceIsNotMeantIfAChangeAddsIt() throws Exception {
    offerOnly("vault");
    X509Certificate broker = invite("vault");
    offerOnly("vault", "");

    change("vault", "default:8200");
    assertThat(meant(broker)).containsExactly("vault");
  }

  @Test
  void theHistoryIsBounded() {
    Set<String> words = new TreeSet<>();
    IntStream.range(0, 2 * ServiceHistory.MAX_SERVICES)
        .forEach(i -> ServiceHistory.record(Set.of("s" + i), words));

    assertThat(words).hasSize(ServiceHistory.MAX_SERVICES).contains("s0#1");
  }
}
