package org.beaconrelay.identity.invitation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.beaconrelay.identity.Enrolments;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/// The state that a broker saves when a renewal brings other relay options.
final class NextRelayTest {
  private static final Map<String, String> NEXT = Map.of("relay", "next:443");

  @RegisterExtension final Enrolments site = new Enrolments();
  @TempDir private Path directory;
  private BrokerMembership broker;

  @BeforeEach
  void getOtherOptions() throws Exception {
    broker = BrokerMembership.open(directory, site.invite("cluster"), site.now);
    broker.keep();
    site.folder().setRelay(NEXT);
    site.renew(broker);
  }

  private BrokerMembership restarted() throws Exception {
    return BrokerMembership.open(directory, null, site.now);
  }

  @Test
  void keepsBothAcrossRenewalsAndRestarts() throws Exception {
    site.renew(broker);
    site.ask(broker);
    assertThat(restarted().relay()).isEqualTo(Enrolments.RELAY);
    assertThat(restarted().nextRelay()).isEqualTo(NEXT);
  }

  @Test
  void forgetsTheOldOptionsWhenTheNewOnesWork() throws Exception {
    broker.useNextRelay();
    assertThat(restarted().relay()).isEqualTo(NEXT);
    assertThat(restarted().nextRelay()).isNull();
  }

  @Test
  void forgetsTheNewOptionsWhenTheBridgeIsCorrected() throws Exception {
    site.folder().setRelay(Enrolments.RELAY);
    site.renew(broker);
    assertThat(restarted().nextRelay()).isNull();
  }

  @Test
  void keepsTheKeyThatAnotherBrokerHasSaved() throws Exception {
    BrokerMembership other = restarted();
    site.renew(other);
    broker.useNextRelay();
    assertThat(restarted().identity(site.now)).isEqualTo(other.identity(site.now));
    assertThat(restarted().relay()).isEqualTo(NEXT);
  }

  @Test
  void doesNotConfirmOptionsThatAnotherBrokerHasSaved() throws Exception {
    Map<String, String> untried = Map.of("relay", "wrong:443");
    site.folder().setRelay(untried);
    site.renew(restarted());
    broker.useNextRelay();
    assertThat(restarted().nextRelay()).isEqualTo(untried);
  }

  @Test
  void movesEvenIfItCannotSave() throws Exception {
    Files.delete(directory.resolve("broker.lock"));
    Files.createDirectory(directory.resolve("broker.lock"));
    assertThatIOException().isThrownBy(broker::useNextRelay);
    assertThat(broker.relay()).isEqualTo(NEXT);
  }
}
