package org.beaconrelay.app.commands;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import org.beaconrelay.app.fixtures.Outcome;
import org.beaconrelay.identity.InvitedBrokers;
import org.beaconrelay.identity.Logins;
import org.beaconrelay.identity.directory.BridgeFolder;
import org.beaconrelay.identity.invitation.BrokerMembership;
import org.beaconrelay.identity.invitation.Invitation;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class BrokersCommandTest {
  private static final InstantSource CLOCK = InstantSource.system();
  private static final Map<String, String> RELAY = Map.of("relay", "relay:443");

  @TempDir private Path folder;
  private BridgeFolder identity;

  @BeforeEach
  void create() throws Exception {
    identity = BridgeFolder.openOrCreate(folder, CLOCK);
    identity.setRelay(RELAY);
  }

  private Outcome list(String option) {
    Outcome outcome = Outcome.of("brokers", "--identity=" + folder, option);
    assertThat(outcome.exitCode()).as(outcome.err()).isZero();
    return outcome;
  }

  private void enrol() throws Exception {
    Invitation invitation =
        identity.invite("app", new TreeSet<>(List.of("db", "vault")), false, Duration.ofHours(1));
    BrokerMembership broker = BrokerMembership.open(null, invitation, CLOCK.instant());
    broker.setRelayInEffect(RELAY);
    InvitedBrokers bridge =
        new InvitedBrokers(identity, Logins.NONE, Duration.ofDays(1), CLOCK, _ -> {});
    broker.renew(
        (shown, request) -> bridge.certify(shown.chain().getFirst(), request.create()).answer(),
        CLOCK);
  }

  @Test
  void anEmptyListIsADocumentToo() {
    assertThat(list("--json").out())
        .isEqualToIgnoringWhitespace(
            "{\"relay_options\":{\"relay\":\"relay:443\"},\"brokers\":[]}");
  }

  @Test
  void jsonHasAllThatTheTableSays() throws Exception {
    enrol();
    identity.invite("pods", new TreeSet<>(), true, Duration.ofDays(1));
    identity.recordSeen(
        identity.all().getFirst().id(), CLOCK.instant().truncatedTo(ChronoUnit.MINUTES));

    assertThat(list("--json").out())
        .isEqualToIgnoringWhitespace(
            """
            {"relay_options": {"relay": "relay:443"}, "brokers": [
              {"name": "app", "state": "enrolled", "until": "%s", "last_seen": "%s",
               "all_services": false, "services": ["db", "vault"], "awaits_services": false,
               "reusable": false, "login": null, "relay_options": "current"},
              {"name": "pods", "state": "invited", "until": "%s", "last_seen": null,
               "all_services": true, "services": [], "awaits_services": false,
               "reusable": true, "login": null, "relay_options": "unknown"}]}
            """
                .formatted(
                    identity.all().getFirst().certifiedUntil(),
                    identity.all().getFirst().seen(),
                    identity.all().getLast().invitedUntil()));
  }

  /// A restore, or another bridge, has replaced the options that this one has saved.
  @Test
  void nobodyIsCurrentWhileBrokersGetOtherOptionsThanTheBridgeHas(@TempDir Path etc)
      throws Exception {
    enrol();
    Path config = Files.writeString(etc.resolve("bridge.conf"), "relay=relay:443\n");
    assertThat(list("--config=" + config).out()).containsPattern("db,vault +current");

    Files.writeString(config, "relay=relay:443\nrelay-pin=" + "12".repeat(32));
    Outcome outcome = list("--config=" + config);
    assertThat(outcome.out()).containsPattern("db,vault +unknown");
    assertThat(outcome.err()).contains("other relay options than the configuration");
  }

  @Test
  void anImportedDirectoryKnowsNothingOfRelayOptions() throws Exception {
    enrol();
    identity.markImported();
    Outcome outcome = list("--json");
    assertThat(outcome.out()).contains("\"relay_options\":\"unknown\"").doesNotContain("imported");
    assertThat(outcome.err()).contains("imported");
  }
}
