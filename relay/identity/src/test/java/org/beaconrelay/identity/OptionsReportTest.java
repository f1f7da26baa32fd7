package org.beaconrelay.identity;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.beaconrelay.identity.Enrolments.RELAY;

import java.io.IOException;
import java.io.StringReader;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Properties;
import java.util.TreeSet;
import org.beaconrelay.endpoint.broker.Broker;
import org.beaconrelay.endpoint.tls.EndpointIdentity;
import org.beaconrelay.identity.invitation.BrokerMembership;
import org.beaconrelay.identity.invitation.Invitation;
import org.beaconrelay.identity.invitation.OptionsReport;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/// A broker counts as `current` only while it uses the relay options that bridges hand out.
final class OptionsReportTest {
  private static final Map<String, String> NEXT =
      Map.of(
          "relay", "relay.example.com:443", "relay-pin", "12".repeat(32) + "," + "34".repeat(32));

  @Test
  void theOrderOfPinsDoesNotCount() {
    assertThat(OptionsReport.of(Map.of("relay-pin", "a,b")))
        .isEqualTo(OptionsReport.of(Map.of("relay-pin", "b,a")))
        .isNotEqualTo(OptionsReport.of(Map.of("relay-pin", "a")))
        .isNotEqualTo(OptionsReport.of(Map.of("relay", "a,b")));
  }

  @Nested
  final class InADirectory extends Cases {
    InADirectory() {
      super(Enrolments.Form.DIRECTORY);
    }
  }

  @Nested
  final class InAStore extends Cases {
    InAStore() {
      super(Enrolments.Form.PAGES);
    }

    @Test
    void theReportFitsOptionsThatTheBridgeFindsOnlyWithItsWrite() throws Exception {
      site.another().setRelay(NEXT);
      broker.renew(this::certify, () -> site.now);
      assertThat(broker.nextRelay()).isEqualTo(NEXT);
      site.folder().setRelay(RELAY);
      assertThat(state()).isEqualTo("old");
    }

    @Test
    void earlyRenewalsInALoopCauseNoWriteAndStillBringNewOptions() throws Exception {
      int writes = site.store.writes;
      for (int i = 0; i < 2 * InvitedBrokers.KEY_BURST; i++) {
        site.pass(Duration.ofSeconds(10));
        renew();
      }
      assertThat(site.store.writes).isEqualTo(writes);
      site.folder().setRelay(NEXT);
      renew();
      move();
      assertThat(state()).isEqualTo("current");
    }

    @Test
    void changingReportsCauseFewWritesAndLeaveNoFalseOne() throws Exception {
      int writes = site.store.writes;
      for (int i = 0; i < 2 * InvitedBrokers.KEY_BURST; i++) {
        site.pass(Duration.ofSeconds(10));
        broker.setRelayInEffect(NEXT);
        renew();
        assertThat(state()).isNotEqualTo("current");
        broker.setRelayInEffect(RELAY);
        renew();
      }
      assertThat(site.store.writes - writes).isLessThanOrEqualTo(InvitedBrokers.KEY_BURST);
      assertThat(state()).isEqualTo("unknown");
    }
  }

  abstract static class Cases {
    @RegisterExtension final Enrolments site;
    @TempDir private Path directory;
    private InvitedBrokers bridge;
    BrokerMembership broker;

    Cases(Enrolments.Form form) {
      site = new Enrolments(form);
    }

    @BeforeEach
    void enrol() throws Exception {
      bridge = site.bridge();
      broker = BrokerMembership.open(directory, site.invite("a"), site.now);
      broker.keep();
      broker.setRelayInEffect(RELAY);
      renew();
      assertThat(state()).isEqualTo("current");
    }

    byte[] certify(EndpointIdentity shown, Broker.Request request) throws IOException {
      return bridge.certify(shown.chain().getFirst(), request.create()).answer();
    }

    void renew() throws IOException {
      broker.renewEarly(this::certify, () -> site.now);
    }

    void move() throws IOException {
      broker.useNextRelay();
      broker.setRelayInEffect(broker.relay());
      renew();
    }

    private void loseAnswer() {
      BrokerMembership.Bridge lossy =
          (shown, request) -> {
            certify(shown, request);
            throw new IOException("lost");
          };
      assertThatIOException()
          .isThrownBy(() -> broker.renewEarly(lossy, () -> site.now))
          .withMessage("lost");
    }

    /// As a command reads it.
    String state() throws Exception {
      BridgeIdentity read = site.another();
      return read.all().getLast().relayState(OptionsReport.of(read.relay()), site.now);
    }

    private BrokerMembership start(Map<String, String> inEffect) throws Exception {
      BrokerMembership started = BrokerMembership.open(directory, null, site.now);
      started.setRelayInEffect(inEffect);
      return started;
    }

    @Test
    void newOptionsCountOnlyWhenTheBrokerUsesThem() throws Exception {
      site.folder().setRelay(NEXT);
      assertThat(state()).isEqualTo("old");
      loseAnswer();
      assertThat(state()).isEqualTo("old");
      renew();
      renew();
      assertThat(state()).isEqualTo("old");
      move();
      assertThat(state()).isEqualTo("current");
    }

    @Test
    void aBrokerThatMayStillMoveIsNotCurrentWhenTheOptionsChangeBack() throws Exception {
      site.folder().setRelay(NEXT);
      renew();
      site.folder().setRelay(RELAY);
      assertThat(state()).isEqualTo("old");
      loseAnswer();
      assertThat(state()).isEqualTo("old");
    }

    @Test
    void aBrokerThatStartsWithItsOwnOptionsTakesBackItsReport() throws Exception {
      assertThat(start(RELAY).isReportWrong()).isFalse();
      broker = start(NEXT);
      assertThat(broker.isReportWrong()).isTrue();
      renew();
      assertThat(state()).isEqualTo("own");
      assertThat(start(NEXT).isReportWrong()).isFalse();

      broker = start(RELAY);
      loseAnswer();
      assertThat(state()).isEqualTo("current");
      assertThat(start(NEXT).isReportWrong()).isTrue();
    }

    @Test
    void anotherBrokerOfTheDirectoryFollows() throws Exception {
      BrokerMembership other = start(RELAY);
      assertThat(other.followDirectory()).isFalse();
      site.folder().setRelay(NEXT);
      renew();
      move();
      assertThat(other.followDirectory()).isTrue();
      assertThat(other.relay()).isEqualTo(NEXT);
    }

    @Test
    void aRequestWithoutAReportEndsTheEarlierOne() throws Exception {
      site.renew(BrokerMembership.open(directory, null, site.now)); // no options are in effect
      assertThat(state()).isEqualTo("unknown");
      assertThat(start(NEXT).isReportWrong()).as("that bridge may have written nothing").isTrue();
    }

    @Test
    void itIsUnknownOfABrokerThatIsOffline() throws Exception {
      site.pass(Enrolments.LIFETIME.plusSeconds(1));
      assertThat(state()).isEqualTo("unknown");
    }

    @Test
    void onePodDoesNotSpeakForTheOthers() throws Exception {
      Invitation pods = site.folder().invite("pods", new TreeSet<>(), true, Duration.ofDays(1));
      broker = BrokerMembership.open(null, pods, site.now);
      broker.setRelayInEffect(RELAY);
      renew();
      assertThat(state()).isEqualTo("unknown");
    }

    @Test
    void anEarlyRenewalChangesAKeyThatIsAnHourOld() throws Exception {
      String key = site.folder().all().getFirst().key();
      site.pass(Duration.ofHours(1));
      renew();
      assertThat(site.folder().all().getFirst().key()).isNotEqualTo(key);
    }

    @Test
    void theReportIsNoFieldOfTheRecord() throws Exception {
      InvitedBroker record = site.folder().all().getFirst();
      assertThat(fieldsOf(record)).isEqualTo(fieldsOf(record.withOptionsReport("")));
    }

    private static Properties fieldsOf(InvitedBroker record) throws IOException {
      Properties fields = new Properties();
      fields.load(new StringReader(record.toText()));
      return fields;
    }
  }
}
