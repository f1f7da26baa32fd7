package org.beaconrelay.app.commands.bridge;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.beaconrelay.app.endpoint.ChosenRelays;
import org.beaconrelay.app.endpoint.Endpoints;
import org.beaconrelay.app.options.BridgeOptions;
import org.beaconrelay.app.options.Flags;
import org.beaconrelay.app.options.OptionReader;
import org.beaconrelay.identity.directory.BridgeFolder;
import org.beaconrelay.identity.invitation.Invitation;
import org.beaconrelay.protocol.Role;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Which relays a bridge passes on to its brokers.
final class RelayPublisherTest {
  @TempDir private Path directory;
  private final List<String> warnings = new ArrayList<>();
  private Consumer<IOException> onFailure = Assertions::fail;

  /// It stands still, because a pause would move the end of an invitation that is issued again.
  private final InstantSource clock = InstantSource.fixed(Instant.now());

  private BridgeFolder folder() throws Exception {
    return BridgeFolder.openOrCreate(directory, clock);
  }

  private static ChosenRelays config(String relays, String... pins) {
    List<String> flags = new ArrayList<>(List.of("--relay", relays, "--identity", "x"));
    if (pins.length > 0) {
      flags.addAll(List.of("--relay-pin", String.join(",", pins)));
    }
    OptionReader values = Flags.values(BridgeOptions.ALL, flags.toArray(String[]::new));
    return Endpoints.check(values, Role.BRIDGE).relays();
  }

  private RelayPublisher start(String relays, String... pins) throws Exception {
    RelayPublisher publisher =
        new RelayPublisher(folder(), config(relays, pins), onFailure, warnings::add);
    publisher.propose();
    return publisher;
  }

  private void assertPublished(String relays) throws Exception {
    assertThat(folder().relay()).containsOnlyKeys("relay").containsEntry("relay", relays);
  }

  @Test
  void theLatestStartCountsUntilABridgeHasConnected() throws Exception {
    start("wrong:1");
    assertPublished("wrong:1");
    RelayPublisher corrected = start("a:1");
    assertPublished("a:1");
    corrected.publish(List.of("a:1"));
    start("wrong:1").publish(List.of());
    assertPublished("a:1");
  }

  @Test
  void anInvitationIsIssuedAgainWithTheNewPin() throws Exception {
    start("a:1", "a".repeat(64)).publish(List.of("a:1"));
    Invitation first = folder().invite("pods", new TreeSet<>(), true, Duration.ofDays(1));
    folder().invite("host", new TreeSet<>(), false, Duration.ofDays(1));
    start("a:1", "a".repeat(64)).publish(List.of("a:1"));
    assertThat(warnings).isEmpty();

    start("a:1", "b".repeat(64)).publish(List.of("a:1"));
    Invitation again = folder().inviteAgain("pods", null);

    assertThat(warnings).singleElement().asString().endsWith("beacon invite pods --again");
    assertThat(again.relay()).containsEntry("relay-pin", "b".repeat(64));
    assertThat(again.certificate().getSubjectX500Principal())
        .isEqualTo(first.certificate().getSubjectX500Principal());
    assertThat(again.certificate().getNotAfter())
        .isCloseTo(first.certificate().getNotAfter(), 2_000);
    assertThatThrownBy(() -> folder().inviteAgain("host", null))
        .hasMessageContaining("no valid reusable");
  }

  @Test
  void addsEachNewRelayWhenItHasConnected() throws Exception {
    start("a:1").publish(List.of("a:1"));
    RelayPublisher bridge = start("[::1]:1,wrong:1,c:1");
    bridge.publish(List.of("c:1"));
    assertPublished("a:1,c:1");
    bridge.publish(List.of("[::1]:1"));
    assertPublished("a:1,c:1,[::1]:1");
  }

  /// The relay that does not connect may be the old one with a typing error.
  @Test
  void withdrawsRelaysAndPinsWhenAllRelaysHaveConnected() throws Exception {
    String a = "a".repeat(64);
    String b = "b".repeat(64);
    String c = "c".repeat(64);
    start("a:1,b:1", a, b).publish(List.of("a:1", "b:1"));
    RelayPublisher bridge = start("a:1,b:2", a, c);

    bridge.publish(List.of("a:1"));
    assertThat(folder().relay())
        .containsEntry("relay", "a:1,b:1")
        .containsEntry("relay-pin", String.join(",", a, b, c));

    bridge.publish(List.of("b:2"));
    assertThat(folder().relay())
        .containsEntry("relay", "a:1,b:2")
        .containsEntry("relay-pin", String.join(",", a, c));
    assertThat(warnings)
        .containsExactly(
            "brokers keep trusting an earlier --relay-pin until this bridge has connected to b:2");
  }

  @Test
  void aReloadWithdrawsNothingUntilAllRelaysHaveConnectedAgain() throws Exception {
    String a = "a".repeat(64);
    String b = "b".repeat(64);
    RelayPublisher bridge = start("a:1", a);
    bridge.publish(List.of("a:1"));
    bridge.use(config("a:1,b:1", b));
    bridge.publish(List.of());
    assertThat(folder().relay()).containsEntry("relay", "a:1").containsEntry("relay-pin", a);
    bridge.publish(List.of("b:1"));
    assertThat(folder().relay()).containsEntry("relay-pin", a + "," + b);
    bridge.publish(List.of("a:1", "b:1"));
    assertThat(folder().relay()).containsEntry("relay", "a:1,b:1").containsEntry("relay-pin", b);
  }

  @Test
  void keepsNoPinIfTheBridgeHasNone() throws Exception {
    start("a:1", "a".repeat(64)).publish(List.of("a:1"));
    start("a:1,down:1").publish(List.of("a:1"));
    assertPublished("a:1");
  }

  @Test
  void keepsAKnownRelayThatIsDown() throws Exception {
    start("a:1,b:1").publish(List.of("a:1", "b:1"));
    start("a:1,b:1").publish(List.of("b:1"));
    assertPublished("a:1,b:1");
  }

  @Test
  void bridgesWithOneDirectoryDoNotTakeTurns() throws Exception {
    RelayPublisher first = start("a:1,down:1");
    first.publish(List.of("a:1"));
    start("b:1").publish(List.of("b:1"));
    first.publish(List.of("a:1"));
    assertPublished("b:1");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void triesAgainUnlessAnotherBridgeHasSavedMeanwhile(boolean hasAnother, @TempDir Path elsewhere)
      throws Exception {
    List<IOException> failures = new ArrayList<>();
    onFailure = failures::add;
    start("a:1").publish(List.of("a:1"));
    RelayPublisher bridge = start("b:1");

    Path file = directory.resolve("relay");
    Path moved = Files.move(file, elsewhere.resolve("moved"));
    Files.createDirectory(file);
    bridge.publish(List.of("b:1"));
    Files.delete(file);
    Files.move(moved, file);
    if (hasAnother) {
      start("c:1").publish(List.of("c:1"));
    }
    bridge.publish(List.of("b:1"));

    assertThat(failures).hasSize(1);
    assertPublished(hasAnother ? "c:1" : "b:1");
  }
}
