package org.beaconrelay.identity.list;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.UUID;
import org.beaconrelay.identity.BrokerListWatch;
import org.beaconrelay.identity.Enrolments;
import org.beaconrelay.identity.RecordedMessages;
import org.beaconrelay.identity.Timing;
import org.beaconrelay.identity.directory.BridgeFolder;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// How long a bridge serves without its store, and when `beacon revoke` may rely on that.
final class RevocationBoundsTest {
  private static final String NAME = "site-0";
  private static final Duration HOUR = Duration.ofHours(1);

  @RegisterExtension private final Enrolments site = new Enrolments(Enrolments.Form.PAGES);
  private final MemoryEntries store = site.store;
  private RecordedMessages messages = new RecordedMessages();

  private final Timing clock =
      new Timing() {
        @Override
        public Instant instant() {
          return site.now;
        }

        @Override
        public long nanoTime() {
          return Duration.between(Instant.EPOCH, site.now).toNanos();
        }

        @Override
        public void pause(Duration time) {
          site.pass(time);
        }
      };

  @BeforeEach
  void invite() throws IOException {
    Records.add(site.folder(), 1, site.now);
  }

  private StoredIdentity open(String name, Duration maxAge) throws IOException {
    StoredIdentity bridge = StoredIdentity.open(store, clock, maxAge);
    bridge.register(name, () -> true);
    return bridge;
  }

  private StoredIdentity start(String name, Duration maxAge) throws IOException {
    StoredIdentity bridge = open(name, maxAge);
    bridge.refresh();
    return bridge;
  }

  private boolean revoke(Duration wait) throws IOException {
    messages = new RecordedMessages();
    StoredIdentity command = StoredIdentity.openToRevoke(store, clock);
    assertThat(command.revoke(NAME)).isTrue();
    return command.awaitRevocation(NAME, wait, messages);
  }

  /// @return the number of refreshes that have failed
  private int serve(StoredIdentity bridge, int minutes) {
    int failures = 0;
    for (int minute = 0; minute < minutes; minute++) {
      site.pass(Duration.ofMinutes(1));
      assertThat(bridge.isTooOld()).isFalse();
      try {
        bridge.refresh();
      } catch (IOException _) {
        failures++;
      }
    }
    return failures;
  }

  private void addField(String text) {
    Map<String, String> fields = new HashMap<>(store.entry("bridges").fields());
    fields.put(UUID.randomUUID().toString(), text);
    store.replace("bridges", fields);
  }

  // ---- the bridge

  /// In the second case, the hourly report falls due in the outage.
  @ParameterizedTest
  @ValueSource(ints = {1, 59})
  void aStoreThatIsAwayForFiftyMinutesEndsNoAccess(int minutesBefore) throws IOException {
    StoredIdentity bridge = start("a", HOUR);
    long withdrawals = bridge.withdrawals();
    assertThat(serve(bridge, minutesBefore)).isZero();
    store.isSealed = true;
    assertThat(serve(bridge, 50)).isEqualTo(50);
    store.isSealed = false;
    assertThat(serve(bridge, 1)).isZero();
    assertThat(bridge.age()).isZero();
    assertThat(serve(bridge, 180)).isZero();
    assertThat(bridge.withdrawals()).isEqualTo(withdrawals);
  }

  @Test
  void theStatusSaysWhenServingEnds() throws IOException {
    StoredIdentity bridge = start("a", HOUR);
    BrokerListWatch watch = new BrokerListWatch(bridge, "store", messages);
    site.pass(Duration.ofMinutes(1));
    assertThat(watch.status().listProblem()).contains("In 3540 s, this bridge stops serving");
    site.pass(HOUR);
    assertThat(bridge.isTooOld()).isTrue();
    assertThat(watch.status().listProblem()).contains("no broker is served (--store-max-age)");
    bridge.refresh();
    assertThat(bridge.isTooOld()).isFalse();
    assertThat(watch.status().listProblem()).isEmpty();
  }

  @Test
  void aBridgeServesNobodyBeforeItHasRegistered() throws IOException {
    StoredIdentity bridge = open("late", Duration.ZERO);
    store.writesLeft = 0;
    assertThatThrownBy(bridge::refresh).hasMessageContaining("sealed");
    assertThat(bridge.isTooOld()).isTrue();
    store.writesLeft = Integer.MAX_VALUE;
    bridge.refresh();
    assertThat(bridge.isTooOld()).isFalse();
  }

  @Test
  void aRevocationJustBeforeTheFirstReportIsRead() throws IOException {
    StoredIdentity bridge = open("late", HOUR);
    store.beforeWrite = () -> assertThat(revoke(Duration.ZERO)).isTrue();
    bridge.refresh();
    assertThat(bridge.isTooOld()).isFalse();
    assertThat(bridge.all()).isNotEmpty().allMatch(broker -> broker.denied() != null);
  }

  /// Otherwise it could be cut off at any later time, and `beacon revoke` would not know when.
  @Test
  void aBridgeThatReadsButCannotReportEndsInTime() throws IOException {
    StoredIdentity bridge = start("a", HOUR);
    store.writesLeft = 0;
    assertThat(serve(bridge, 125)).isPositive();
    site.pass(Duration.ofMinutes(5));
    assertThatThrownBy(bridge::refresh).hasMessageContaining("sealed");
    assertThat(bridge.isTooOld()).isTrue();
  }

  // ---- the command

  @Test
  void aKilledBridgeFailsTheCommandOnlyUntilItsEnd() throws IOException {
    start("killed", HOUR);
    site.pass(Duration.ofMinutes(134));
    assertThat(revoke(Duration.ZERO)).isFalse();
    assertThat(messages.problems.toString()).contains("killed", "until 2030-01-01T02:15:00Z");
    site.pass(Duration.ofMinutes(2));
    assertThat(revoke(Duration.ZERO)).isTrue();
    assertThat(messages.problems.toString()).contains("killed", "serve no broker");
  }

  @Test
  void aWaitThatOutlastsTheMaximumAgeSucceeds() throws IOException {
    StoredIdentity bridge = start("cut-off", Duration.ofMinutes(5));
    assertThat(revoke(Duration.ofMinutes(5))).isFalse();
    bridge.refresh();
    assertThat(revoke(Duration.ofMinutes(6))).isTrue();
    assertThat(bridge.isTooOld()).isTrue();
  }

  @Test
  void aBridgeWithoutALimitFailsTheCommandForEver() throws IOException {
    start("unlimited", Duration.ZERO);
    site.pass(Duration.ofDays(365));
    assertThat(revoke(HOUR)).isFalse();
    assertThat(messages.problems.toString()).contains("unlimited", "no known --store-max-age");
  }

  @Test
  void aBridgeThatTellsNoLimitCountsOnlyWithItsConfirmation() throws IOException {
    addField("confirms/1 2029-01-01T00:00:00Z 1000");
    assertThat(revoke(Duration.ZERO)).isTrue();
    addField("silent/1 2029-01-01T00:00:00Z 1");
    assertThat(revoke(Duration.ZERO)).isFalse();
  }

  @ParameterizedTest
  @ValueSource(strings = {"", " PT24H"})
  void aFullRegisterKeepsTheLatestEndOfThoseThatItDrops(String maxAge) throws IOException {
    addField("dropped/1 " + site.now + " 1" + maxAge);
    site.pass(Duration.ofMinutes(1));
    for (int i = 0; i < BridgeRegister.MAX_BRIDGES; i++) {
      addField("crashed/1 " + site.now + " 1 PT1H");
    }
    start("a", HOUR);
    site.pass(Duration.ofMinutes(1));
    start("b", HOUR);
    site.pass(Duration.ofHours(3));
    assertThat(revoke(Duration.ZERO)).isFalse();
    assertThat(messages.problems.getLast()).contains("names-are-lost").doesNotContain("crashed");
    site.pass(Duration.ofDays(1));
    assertThat(revoke(Duration.ZERO)).isEqualTo(!maxAge.isEmpty());
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aReportAfterAnImportOrUpgradeSpeaksForNoOtherBridge(
      boolean isImport, @TempDir Path directory) throws Exception {
    BridgeFolder folder = BridgeFolder.openOrCreate(directory.resolve("identity"), clock);
    Records.add(folder, 1, site.now);
    store.entries.clear();
    if (isImport) {
      StoreSetup.copy(folder, store);
    } else {
      FirstFormat.create(store, clock);
      FirstFormat.run(store, clock, identity -> Records.add(identity, 1, site.now));
    }
    assertThat(revoke(HOUR)).isFalse();
    assertThat(revoke(Duration.ZERO)).isFalse();
    start("a", HOUR).unregister();
    assertThat(revoke(Duration.ZERO)).isFalse();
    assertThat(messages.problems.toString()).contains("before the import", "beacon store confirm");
    StoredIdentity bridge = start("b", HOUR);
    assertThat(StoredIdentity.open(store, clock).forgetEarlierBridges()).containsExactly("b");
    bridge.unregister();
    assertThat(revoke(Duration.ZERO)).isTrue();
  }

  /// Lets another process write the head just before each of the next writes.
  private void comeFirst(int times, Duration each) {
    store.beforeWrite =
        () -> {
          site.pass(each);
          store.replace("brokers", store.entry("brokers").fields());
          if (times > 1) {
            comeFirst(times - 1, each);
          }
        };
  }

  @Test
  void aRevocationOutlastsOtherWritersAtASlowStore() throws IOException {
    comeFirst(40, Duration.ofSeconds(1));
    assertThat(revoke(Duration.ZERO)).isTrue();
  }

  @Test
  void aRevocationThatNeverGetsItsTurnFails() {
    comeFirst(Integer.MAX_VALUE, Duration.ZERO);
    assertThatThrownBy(() -> revoke(Duration.ZERO)).hasMessageContaining("Try again");
  }

  /// Otherwise each invitation would be quicker, and come first again.
  @Test
  void aRepeatedRevocationReadsOnlyTheHead() throws IOException {
    StoredIdentity command = StoredIdentity.openToRevoke(store, clock);
    comeFirst(3, Duration.ZERO);
    store.requests.clear();
    command.revoke(NAME);
    assertThat(store.requests).containsOnlyOnce(ListPage.entryOf(ListPage.of(NAME)));
  }

  @Test
  void anOldCopyOfTheRegisterHidesNoBridge() throws IOException {
    VersionedEntries.Entry empty = store.entry("bridges");
    start("hidden", HOUR);
    StoredIdentity command = StoredIdentity.openToRevoke(store, clock);
    command.revoke(NAME);
    VersionedEntries.Entry latest = store.entries.put("bridges", empty);
    store.isStandby = true;
    store.beforeWrite = () -> store.entries.put("bridges", latest);
    assertThat(command.awaitRevocation(NAME, Duration.ZERO, messages)).isFalse();
  }
}
