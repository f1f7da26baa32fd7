package org.beaconrelay.identity.list;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.UnaryOperator;
import org.beaconrelay.endpoint.bridge.NamedService;
import org.beaconrelay.endpoint.bridge.ServiceAddress;
import org.beaconrelay.identity.BridgeIdentity;
import org.beaconrelay.identity.Enrolments;
import org.beaconrelay.identity.InvitedBroker;
import org.beaconrelay.identity.OfferedServices;
import org.beaconrelay.identity.directory.BridgeFolder;
import org.beaconrelay.identity.list.BridgeRegister.Bridge;
import org.beaconrelay.machines.tunnel.DenyReason;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The head and the pages of a store.
final class PagedStoreTest {
  private static final String NAME = "site-0";
  private static final String PAGE = ListPage.entryOf(ListPage.of(NAME));

  @RegisterExtension private final Enrolments site = new Enrolments(Enrolments.Form.PAGES);
  private final MemoryEntries store = site.store;

  private StoredIdentity open() throws IOException {
    return StoredIdentity.open(store, () -> site.now);
  }

  private StoredIdentity startBridge(String name) throws IOException {
    StoredIdentity bridge = open();
    bridge.register(name, () -> true);
    bridge.refresh();
    return bridge;
  }

  private InvitedBroker addOne() throws IOException {
    return Records.add(site.folder(), 1, site.now).getFirst();
  }

  private static InvitedBroker find(BridgeIdentity identity, InvitedBroker broker)
      throws IOException {
    return Objects.requireNonNull(identity.find(broker.id()));
  }

  private void revokeAndFile() throws IOException {
    StoredIdentity command = StoredIdentity.openToRevoke(store, () -> site.now);
    assertThat(command.revoke(NAME)).isTrue();
    command.fileRevocations();
  }

  private void edit(String entry, String field, UnaryOperator<String> change) {
    Map<String, String> fields = new HashMap<>(store.entry(entry).fields());
    fields.put(field, change.apply(fields.getOrDefault(field, "")));
    store.replace(entry, fields);
  }

  // ---- size and traffic

  @Test
  @Tag("slow")
  void holdsFortyThousandBrokersInSmallRequests() throws Exception {
    assertThat(Records.add(site.folder(), 40_000, site.now)).hasSize(40_000);
    assertThat(StoredIdentity.countBrokers(store)).isEqualTo(40_000);
    assertThat(store.entries.values()).allMatch(entry -> entry.fields().size() < 10);
    assertThat(store.entry("brokers").fields().toString()).hasSizeLessThan(2_000);
    assertThatThrownBy(() -> Records.add(site.folder(), 50_000, site.now))
        .hasMessageContaining("512 KiB");
  }

  @Test
  void anIdleBridgeReadsOnlyTheHeadAndReportsOnceAnHour() throws Exception {
    Records.add(site.folder(), 200, site.now);
    StoredIdentity bridge = startBridge("a");
    Collection<InvitedBroker> brokers = bridge.refresh();
    store.requests.clear();
    for (int i = 0; i < 900; i++) {
      site.pass(BridgeIdentity.REFRESH_INTERVAL);
      assertThat(bridge.refresh()).isSameAs(brokers);
    }
    assertThat(store.requests)
        .filteredOn(name -> !name.equals("brokers"))
        .containsExactly("bridges", "!bridges");
    assertThat(store.requests).hasSize(902);
  }

  @Test
  void anIdleBridgeReadsLargePagesLessOften() throws Exception {
    Records.add(site.folder(), 2_000, site.now);
    StoredIdentity bridge = open();
    store.requests.clear();
    site.pass(Duration.ofHours(3));
    bridge.refresh();
    assertThat(store.requests).containsExactly("brokers");
  }

  @Test
  void brokersThatAreSeenCauseFewWritesAndNoReadAtOtherBridges() throws Exception {
    List<InvitedBroker> brokers = Records.add(site.folder(), 600, site.now);
    StoredIdentity bridge = open();
    store.requests.clear();
    for (InvitedBroker broker : brokers) {
      bridge.recordSeen(broker.id(), site.now);
      bridge.refresh();
      site.pass(Duration.ofSeconds(1));
    }
    assertThat(Collections.frequency(store.requests, "!" + PAGE)).isEqualTo(2);
    site.pass(Duration.ofMinutes(30));
    for (int i = 0; i < ListPage.COUNT; i++) { // a slow host leaves pages to the next refresh
      bridge.refresh();
    }
    assertThat(store.requests).doesNotContain("!brokers");
    assertThat(open().all()).hasSize(600).allMatch(broker -> broker.seen() != null);
  }

  @Test
  void aRevocationNeedsOnlyThePageOfItsBroker() throws Exception {
    Records.add(site.folder(), 100, site.now);
    store.requests.clear();
    revokeAndFile();
    assertThat(store.requests).filteredOn(name -> name.startsWith("pages/")).containsOnly(PAGE);
  }

  @Test
  void aBridgeReadsOnlyThePageOfANewBroker() throws Exception {
    StoredIdentity bridge = open();
    InvitedBroker broker = addOne();
    store.requests.clear();
    assertThat(bridge.find(broker.id())).isEqualTo(broker);
    assertThat(store.requests).containsExactly("brokers", PAGE);
  }

  @ParameterizedTest
  @ValueSource(ints = {8, 200, 604_800})
  void aBridgeLearnsOfARenewalElsewhereBeforeTheCertificateEnds(int lifetimeS) throws Exception {
    InvitedBroker broker = addOne();
    Instant end = site.now.plusSeconds(lifetimeS);
    site.folder().change(broker.id(), it -> it.withCertificate("first", end));
    StoredIdentity bridge = open();
    site.folder().change(broker.id(), it -> it.withCertificate("next", end.plusSeconds(lifetimeS)));
    site.now = end.minusSeconds(lifetimeS < 300 ? 4 : 290);
    bridge.refresh();
    assertThat(find(bridge, broker).key()).isEqualTo("next");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aBridgeLearnsOfTheCertificatesOfABrokerThatHadNone(boolean wasOffline) throws Exception {
    InvitedBroker broker = addOne();
    if (wasOffline) {
      site.folder().change(broker.id(), it -> it.withCertificate("old", site.now.minusSeconds(1)));
    }
    StoredIdentity bridge = open();
    Instant end = site.now.plusSeconds(600);
    site.folder().change(broker.id(), it -> it.withCertificate("first", end));
    assertThat(bridge.find(broker.id())).isNotNull(); // it connects
    bridge.refresh();
    store.requests.clear();
    bridge.refresh();
    assertThat(store.requests).containsExactly("brokers");

    site.folder().change(broker.id(), it -> it.withCertificate("next", end.plusSeconds(300)));
    site.now = end.minusSeconds(4);
    bridge.refresh();
    assertThat(find(bridge, broker).key()).isEqualTo("next");
  }

  // ---- names and revocations

  @Test
  void givesANameToOneOfTwo() throws Exception {
    store.beforeWrite = () -> Records.add(open(), 1, site.now);
    assertThatThrownBy(() -> site.invite(NAME)).hasMessageContaining("already");
    assertThat(open().all()).hasSize(1);
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1, 2})
  void anInvitationWorksOrLeavesItsNameFreeIfAnyWriteFails(int writes) throws Exception {
    StoredIdentity bridge = open();
    List<InvitedBroker> printed = new ArrayList<>();
    store.writesLeft = writes;
    assertThatThrownBy(() -> open().add(List.of(Records.of(NAME, site.now)), printed::add))
        .hasMessage("sealed");
    store.writesLeft = Integer.MAX_VALUE;
    assertThat(printed).isEqualTo(open().all()).hasSize(writes / 2);
    assertThat(bridge.refresh()).containsExactlyElementsOf(printed);
  }

  @Test
  void aRevocationIsOneWriteAndABridgeNeedsOneReadForIt() throws Exception {
    InvitedBroker broker = addOne();
    StoredIdentity bridge = open();
    store.writesLeft = 1;
    assertThat(open().revoke(NAME)).isTrue();
    store.requests.clear();
    bridge.refresh();
    assertThat(store.requests).containsExactly("brokers");
    assertThat(find(bridge, broker).denied()).isEqualTo(DenyReason.REVOKED);
    assertThat(bridge.withdrawals()).isEqualTo(1);
    assertThat(bridge.takeUndone()).isEmpty();
    assertThat(open().revoke("other")).isFalse();
  }

  @Test
  void aBridgeFindsARevocationThatHasMovedToItsPage() throws Exception {
    InvitedBroker broker = addOne();
    StoredIdentity bridge = open();
    revokeAndFile();
    assertThat(Records.inHead(store).brokers()).doesNotContainKey(broker.id());
    bridge.refresh();
    assertThat(find(bridge, broker).denied()).isEqualTo(DenyReason.REVOKED);
    assertThat(bridge.withdrawals()).isEqualTo(1);
  }

  @Test
  void aBrokerThatWasReplacedBetweenTwoReadsIsAWithdrawal() throws Exception {
    InvitedBroker broker = addOne();
    StoredIdentity bridge = open();
    open().revoke(NAME);
    InvitedBroker next = addOne();
    assertThat(bridge.refresh()).containsExactly(find(site.folder(), next));
    assertThat(bridge.find(broker.id())).isNull();
    assertThat(bridge.withdrawals()).isEqualTo(1);
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1, 2})
  void aLockoutHoldsEverywhereOrNowhereIfItsBridgeDiesAtAnyWrite(int writes) throws Exception {
    InvitedBroker broker = addOne();
    StoredIdentity other = open();
    store.writesLeft = writes;
    Throwable death =
        catchThrowable(
            () -> site.folder().change(broker.id(), it -> it.withDenied(DenyReason.TWO_KEYS)));
    store.writesLeft = Integer.MAX_VALUE;
    other.refresh();
    assertThat(find(other, broker)).isEqualTo(find(open(), broker));
    assertThat(other.withdrawals()).isEqualTo(writes == 2 ? 1 : 0);
    assertThat(death).hasMessage("sealed");
  }

  @Test
  void aBridgeThatReadsThePageJustBeforeALockoutLearnsOfIt() throws Exception {
    InvitedBroker broker = addOne();
    StoredIdentity other = open();
    beforeSecondWrite(other::refresh);
    site.folder().change(broker.id(), it -> it.withDenied(DenyReason.TWO_KEYS));
    other.refresh();
    assertThat(find(other, broker).denied()).isEqualTo(DenyReason.TWO_KEYS);
  }

  @Test
  void aLateStampHidesNoLockoutWhoseBridgeDies() throws Exception {
    InvitedBroker broker = addOne();
    StoredIdentity other = open();
    ListHead head = ListHead.parse(store.entry("brokers"));
    store.replace("brokers", head.withSpoiltStamp(ListPage.of(NAME)).toFields());
    StoredIdentity mender = open();
    CompletableFuture<Void> hasSpoilt = new CompletableFuture<>();
    CompletableFuture<Void> goesOn = new CompletableFuture<>();
    FutureTask<?> lockout =
        new FutureTask<>(
            () -> site.folder().change(broker.id(), it -> it.withDenied(DenyReason.TWO_KEYS)));
    beforeSecondWrite( // the mender has written the page, but not its stamp
        () -> {
          beforeSecondWrite(
              () -> {
                hasSpoilt.complete(null);
                goesOn.join();
              });
          Thread.ofVirtual().start(lockout);
          hasSpoilt.join();
        });
    mender.refresh();
    assertThat(other.find("0".repeat(32))).isNull(); // reads the page before the lockout
    store.writesLeft = 1;
    goesOn.complete(null);
    assertThatThrownBy(lockout::get).hasRootCauseMessage("sealed");

    store.writesLeft = Integer.MAX_VALUE;
    other.refresh();
    assertThat(find(other, broker).denied()).isEqualTo(DenyReason.TWO_KEYS);
  }

  private void beforeSecondWrite(Executable other) {
    store.beforeWrite = () -> store.beforeWrite = other;
  }

  @Test
  void aPageFromANodeThatLagsHidesNoBrokerFromARevocation() throws Exception {
    addOne();
    revokeAndFile();
    VersionedEntries.Entry earlier = store.entry(PAGE);
    InvitedBroker next = addOne();
    StoredIdentity command = open();
    VersionedEntries.Entry latest = store.entries.put(PAGE, earlier);
    store.beforeWrite = () -> store.entries.put(PAGE, latest);
    assertThat(command.revoke(NAME)).isTrue();
    assertThat(find(open(), next).denied()).isEqualTo(DenyReason.REVOKED);
  }

  @Test
  void aStampThatComesLateHidesNoRevocation() throws Exception {
    InvitedBroker broker = addOne();
    StoredIdentity bridge = open();
    int page = ListPage.of(NAME);
    String digest = ListPage.digestOf(ListPage.parse(page, store.entry(PAGE).fields()));
    revokeAndFile();
    store.replace(
        "brokers", ListHead.parse(store.entry("brokers")).withStamp(page, digest).toFields());
    bridge.refresh();
    assertThat(find(bridge, broker).denied()).isEqualTo(DenyReason.REVOKED);
  }

  @Test
  void aPageFromANodeThatLagsIsNeitherKeptNorStamped() throws Exception {
    VersionedEntries.Entry empty = store.entry(PAGE);
    InvitedBroker broker = addOne();
    StoredIdentity bridge = open();
    revokeAndFile();
    VersionedEntries.Entry latest = store.entries.put(PAGE, empty);
    store.beforeWrite =
        () -> {
          assertThat(bridge.all()).containsExactly(broker);
          store.entries.put(PAGE, latest);
        };
    bridge.refresh();
    assertThat(find(bridge, broker).denied()).isEqualTo(DenyReason.REVOKED);
    assertThat(store.entry(PAGE)).isEqualTo(latest);
  }

  @Test
  void aBridgeWritesBackARevocationAfterTheRollbackOfAPage() throws Exception {
    InvitedBroker broker = addOne();
    Map<String, String> before = store.entry(PAGE).fields();
    revokeAndFile();
    StoredIdentity running = open();
    store.replace(PAGE, before);
    store.history.clear();
    StoredIdentity started = startBridge("new");
    running.refresh();
    started.refresh();
    assertThat(find(started, broker).denied()).isEqualTo(DenyReason.REVOKED);
  }

  @Test
  void aRunningBridgeFindsTheRollbackOfAPageByItself() throws Exception {
    InvitedBroker broker = addOne();
    Map<String, String> before = store.entry(PAGE).fields();
    revokeAndFile();
    StoredIdentity running = open();
    store.replace(PAGE, before);
    site.pass(Duration.ofMinutes(61));
    for (int i = 0; i < ListPage.COUNT; i++) { // a slow host leaves pages to the next refresh
      running.refresh();
    }
    store.history.clear();
    assertThat(find(open(), broker).denied()).isEqualTo(DenyReason.REVOKED);
  }

  @Test
  void theRollbackOfAPageUndoesNoRevocationEvenIfNoBridgeRuns() throws Exception {
    InvitedBroker broker = addOne();
    Map<String, String> before = store.entry(PAGE).fields();
    revokeAndFile();
    edit(PAGE, "brokers", _ -> "damaged");
    store.replace(PAGE, before);
    store.requests.clear();
    StoredIdentity started = open();
    assertThat(find(started, broker).denied()).isEqualTo(DenyReason.REVOKED);
    assertThat(store.requests).filteredOn(name -> name.contains("@")).hasSize(2);
    started.refresh();
    assertThat(store.entry(PAGE).fields().get("brokers")).contains("denied=REVOKED");
  }

  // ---- confirmations

  @Test
  void aRevocationKnowsWhichBridgesHaveConfirmedIt() throws Exception {
    addOne();
    startBridge("killed");
    site.pass(Duration.ofHours(2));
    StoredIdentity quick = startBridge("quick");
    startBridge("slow");
    startBridge("stopped").unregister();
    StoredIdentity command = open();
    command.revoke(NAME);
    assertThat(command.readConfirmations().done()).isEmpty();
    quick.refresh();
    StoreAnswers bridges = command.readConfirmations();
    assertThat(bridges.done()).extracting(Bridge::name).containsExactly("quick");
    assertThat(bridges.pending()).extracting(Bridge::name).containsExactly("slow", "killed");
  }

  @Test
  void aBridgeThatCannotReadAPageConfirmsNothing() throws Exception {
    StoredIdentity bridge = startBridge("a");
    addOne();
    StoredIdentity command = open();
    command.revoke(NAME);
    command.fileRevocations();
    store.entries.remove(PAGE);
    assertThatThrownBy(bridge::refresh).hasMessageContaining("missing");
    assertThat(command.readConfirmations().pending()).hasSize(1);
  }

  @Test
  void aBridgeConfirmsNothingFromAPageOfANodeThatLags() throws Exception {
    InvitedBroker broker = addOne();
    StoredIdentity bridge = startBridge("a");
    VersionedEntries.Entry earlier = store.entry(PAGE);
    StoredIdentity command = open();
    command.revoke(NAME);
    command.fileRevocations();
    VersionedEntries.Entry latest = store.entries.put(PAGE, earlier);
    store.beforeWrite = () -> store.entries.put(PAGE, latest);
    store.requests.clear();
    bridge.refresh();
    assertThat(store.requests).endsWith("!bridges");
    assertThat(find(bridge, broker).denied()).isEqualTo(DenyReason.REVOKED);
    assertThat(command.readConfirmations().done()).hasSize(1);
  }

  @Test
  void theRegisterIsBounded() throws Exception {
    for (int i = 0; i < BridgeRegister.MAX_BRIDGES + 5; i++) {
      BridgeRegister register =
          new BridgeRegister(new StoreTurns(store, () -> site.now), () -> site.now, Duration.ZERO);
      VersionedEntries.Entry head = store.entry("brokers");
      register.join("crashes", () -> true);
      register.report(new StoredList.Head(head, ListHead.parse(head), false), () -> {});
    }
    assertThat(open().bridges.read())
        .hasSize(BridgeRegister.MAX_BRIDGES)
        .extracting(Bridge::name)
        .containsOnlyOnce("further-bridges-whose-names-are-lost");
  }

  @Test
  void aRevocationNamesABridgeThatHasBeenSilentForAYear() throws Exception {
    addOne();
    startBridge("cut-off");
    site.pass(Duration.ofDays(365));
    startBridge("other");
    StoredIdentity command = open();
    command.revoke(NAME);
    assertThat(command.readConfirmations().pending())
        .extracting(Bridge::name)
        .containsExactly("other", "cut-off");
  }

  @Test
  void aBridgeConfirmsOnlyWhatItHasApplied() throws Exception {
    addOne();
    AtomicBoolean isApplied = new AtomicBoolean();
    StoredIdentity bridge = open();
    bridge.register("slow", isApplied::get);
    StoredIdentity command = open();
    command.revoke(NAME);
    bridge.refresh();
    assertThat(command.readConfirmations().pending()).hasSize(1);
    isApplied.set(true);
    bridge.refresh();
    assertThat(command.readConfirmations().done()).hasSize(1);
  }

  // ---- other versions, and damage

  @Test
  void refusesALaterFormatAndServesNobodyThen() throws Exception {
    StoredIdentity bridge = open();
    edit("brokers", "format", _ -> "3");
    assertThatThrownBy(this::open).hasMessageContaining("later format");
    assertThatThrownBy(bridge::refresh).hasMessageContaining("later format");
    assertThat(bridge.isTooOld()).isTrue();
    edit("brokers", "format", _ -> "2");
    bridge.refresh();
    assertThat(bridge.isTooOld()).isFalse();
  }

  @Test
  void keepsTheFieldsOfALaterVersion() throws Exception {
    addOne();
    List<String> entries = List.of("brokers", PAGE, "bridges");
    entries.forEach(entry -> edit(entry, "later", _ -> "kept"));
    edit(PAGE, "brokers", text -> text.replace("denied=\n", "denied=\nowner=ops\n"));
    revokeAndFile();
    startBridge("a");
    assertThat(entries).allMatch(entry -> store.entry(entry).fields().containsKey("later"));
    assertThat(store.entry(PAGE).fields().get("brokers")).contains("denied=REVOKED\nowner=ops\n");
  }

  @Test
  void refusesAPageThatIsDamagedOrForeign() throws Exception {
    addOne();
    Map<String, String> whole = store.entry(PAGE).fields();
    for (UnaryOperator<String> damage :
        List.<UnaryOperator<String>>of(
            text -> text.substring(1), text -> text.replace(NAME, "site-1"), _ -> "x")) {
      edit(PAGE, "brokers", damage);
      assertThatThrownBy(this::open).hasMessageContaining(PAGE + "` is damaged");
      store.replace(PAGE, whole);
    }
    edit(PAGE, "info_hash", _ -> "00");
    assertThatThrownBy(this::open).hasMessageContaining("another bridge CA");
  }

  @Test
  void anImportContinuesAfterAnyWriteWithTheLatestRevocations(@TempDir Path directory)
      throws Exception {
    BridgeFolder folder = BridgeFolder.openOrCreate(directory, () -> site.now);
    folder.setRelay(Enrolments.RELAY);
    Records.add(folder, 3, site.now);
    new OfferedServices(folder, List.of(new NamedService("db", new ServiceAddress.Unix("/db"))))
        .publish();
    MemoryEntries target = new MemoryEntries();
    while (!target.entries.containsKey("bridges")) {
      target.writesLeft = 1;
      assertThatThrownBy(() -> StoreSetup.copy(folder, target)).hasMessage("sealed");
    }
    folder.revoke(NAME);
    target.writesLeft = Integer.MAX_VALUE;
    StoreSetup.copy(folder, target);
    StoredIdentity stored = StoredIdentity.open(target, () -> site.now);
    assertThat(stored.all()).isEqualTo(folder.all());
    assertThat(stored.relay()).isEqualTo(Enrolments.RELAY);
    assertThat(stored.readText("services")).isEqualTo("db\n");
  }
}
