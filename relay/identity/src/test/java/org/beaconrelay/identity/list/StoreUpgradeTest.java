package org.beaconrelay.identity.list;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.TreeMap;
import org.beaconrelay.identity.BridgeIdentity;
import org.beaconrelay.identity.InvitedBroker;
import org.beaconrelay.identity.RecordedMessages;
import org.beaconrelay.identity.simulation.SimTime;
import org.beaconrelay.machines.tunnel.DenyReason;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The change of a store from format 1 to 2.
final class StoreUpgradeTest {
  private final MemoryEntries store = new MemoryEntries();
  private final SimTime time = new SimTime();

  @BeforeEach
  void create() throws Exception {
    FirstFormat.create(store, time);
  }

  private StoredIdentity open() throws IOException {
    return StoredIdentity.open(store, time);
  }

  private List<InvitedBroker> shown() throws IOException {
    return StoredIdentity.openToRead(store, time).all();
  }

  private InvitedBroker inviteInFormat1(String name) throws IOException {
    time.pass(Duration.ofSeconds(1));
    InvitedBroker broker = Records.of(name, time.instant());
    FirstFormat.edit(store, list -> list.withNew(List.of(broker), time.instant()));
    return broker;
  }

  /// Lets another process run just before the next write of an entry, which follows so many others.
  private void beforeWrite(int others, Executable action) {
    store.beforeWrite = others == 0 ? action : () -> beforeWrite(others - 1, action);
  }

  private static @Nullable DenyReason denialOf(BridgeIdentity identity, InvitedBroker broker)
      throws IOException {
    return Objects.requireNonNull(identity.find(broker.id())).denied();
  }

  /// Nothing catches it, as nothing catches SIGKILL.
  private static final class Killed extends Error {
    private static final long serialVersionUID = 1L;
  }

  /// Other processes that change the list in either format, and what it must have then.
  private final class Load {
    final Map<String, InvitedBroker> expected = new TreeMap<>();
    final Random random = new Random(1);

    Load() throws IOException {
      for (int i = 0; i < 12; i++) {
        expected.put("site-" + i, inviteInFormat1("site-" + i));
      }
    }

    void step() throws IOException {
      time.pass(Duration.ofSeconds(1));
      String name = "site-" + random.nextInt(16);
      InvitedBroker broker = expected.get(name);
      boolean isFree = broker == null || broker.denied() != null;
      InvitedBroker next =
          broker == null || isFree
              ? Records.of(name, time.instant())
              : random.nextInt(3) == 0
                  ? broker.withDenied(DenyReason.REVOKED)
                  : broker.withCertificate("key" + random.nextInt(), broker.invitedUntil());
      expected.put(name, next);
      if (FirstFormat.isIn(store)) {
        FirstFormat.edit(
            store,
            list ->
                list.without(it -> it.name().equals(name)).edit(all -> all.put(next.id(), next)));
      } else if (isFree) {
        open().add(List.of(next), _ -> {});
      } else if (next.denied() != null) {
        open().revoke(name);
      } else {
        open().change(next.id(), _ -> next);
      }
    }

    void assertNothingIsLost() throws IOException {
      assertThat(shown()).isEqualTo(List.copyOf(expected.values()));
    }
  }

  /// Others come between the reads and each write of an upgrade, until that is killed.
  private final class Doomed implements VersionedEntries {
    private final Load load;
    private final boolean arrives;
    private int writesLeft;
    private boolean hasLost;

    Doomed(Load load, int writes, boolean arrives) {
      this.load = load;
      this.writesLeft = writes;
      this.arrives = arrives;
    }

    @Override
    public @Nullable Entry read(String name) throws IOException {
      return store.read(name);
    }

    @Override
    public @Nullable Entry read(String name, long version) {
      return store.read(name, version);
    }

    @Override
    public boolean write(String name, Map<String, String> fields, long version) throws IOException {
      // Not at each write, or the upgrade would never win a check-and-set.
      if (!hasLost && load.random.nextInt(4) == 0) {
        load.step();
      }
      boolean dies = writesLeft-- == 0;
      hasLost = (!dies || arrives) && !store.write(name, fields, version);
      if (dies) {
        throw new Killed();
      }
      return !hasLost;
    }
  }

  @Tag("slow")
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void losesNothingUnderLoadIfItIsKilledAtAnyWrite(boolean lastWriteArrives) throws Exception {
    Map<String, VersionedEntries.Entry> empty = Map.copyOf(store.entries);
    List<Boolean> formatsAfterKill = new ArrayList<>();
    for (int writes = 0; writes == formatsAfterKill.size(); writes++) {
      store.entries.clear();
      store.entries.putAll(empty);
      Load load = new Load();
      try {
        StoredIdentity.open(new Doomed(load, writes, lastWriteArrives), time).refresh();
      } catch (Killed _) {
        formatsAfterKill.add(FirstFormat.isIn(store));
      }
      load.assertNothingIsLost();
      for (int i = 0; i < 5; i++) {
        load.step();
      }
      load.assertNothingIsLost();
      StoredIdentity bridge = open();
      assertThat(bridge.refresh()).containsExactlyInAnyOrderElementsOf(load.expected.values());
      load.assertNothingIsLost();
      assertThat(Records.inHead(store).brokers().values()).allMatch(it -> it.denied() != null);
      assertThat(bridge.bridges.read()).containsExactly(BridgeRegister.EARLIER);
    }
    assertThat(formatsAfterKill).hasSizeGreaterThan(ListPage.COUNT).contains(false, true);
  }

  @Test
  void onlyTheProcessThatFindsFormat1TellsOfItAndOnlyOnce() throws Exception {
    InvitedBroker broker = inviteInFormat1("app");
    RecordedMessages messages = new RecordedMessages();
    StoredIdentity first = open();
    assertThat(first.all()).containsExactly(broker);
    assertThat(first.tellOfUpgrade(messages)).isTrue();
    assertThat(first.tellOfUpgrade(messages)).isFalse();
    int writes = store.writes;
    assertThat(open().tellOfUpgrade(messages)).isFalse();
    assertThat(store.writes).isEqualTo(writes);
  }

  @Test
  void aCommandThatOnlyReadsLeavesFormat1() throws Exception {
    InvitedBroker broker = inviteInFormat1("app");
    store.requests.clear();
    assertThat(shown()).containsExactly(broker);
    assertThat(store.requests).containsExactly("key", "brokers");
  }

  @Test
  void theListOfAnotherCaIsNotUpgraded() throws Exception {
    FirstFormat.edit(store, list -> new BrokerList("other", list.brokers(), Map.of()));
    int writes = store.writes;
    assertThatThrownBy(this::open).hasMessageContaining("another bridge CA");
    assertThat(store.writes).isEqualTo(writes);
  }

  @Test
  void theOldCopyOfAStandbyCausesNoSecondUpgrade() throws Exception {
    InvitedBroker broker = inviteInFormat1("app");
    VersionedEntries.Entry old = store.entry("brokers");
    upgradeAndRevoke(broker);
    InvitedBroker later = Records.add(open(), 1, time.instant()).getFirst();
    VersionedEntries.Entry latest = store.entries.put("brokers", old);
    store.isStandby = true;
    store.beforeWrite = () -> store.entries.put("brokers", latest);

    StoredIdentity bridge = open();

    assertThat(bridge.all()).containsExactly(broker.withDenied(DenyReason.REVOKED), later);
    assertThat(bridge.bridges.read()).isEmpty();
  }

  @Test
  void aHeadThatHasOnlyKeptItsMarkDoesNotPassForFormat1() throws Exception {
    InvitedBroker broker = inviteInFormat1("app");
    open();
    Map<String, InvitedBroker> mark =
        Map.of("f".repeat(32), InvitedBroker.parse("f".repeat(32), broker.toText()));
    FirstFormat.edit(store, list -> new BrokerList(list.infoHash(), mark, Map.of()));
    assertThat(open().refresh()).containsExactly(broker);
    assertThat(store.entry("brokers").fields()).containsEntry("format", "2");
  }

  @Test
  void readsTheHeadOfAnEarlierRelease() throws Exception {
    InvitedBroker broker = inviteInFormat1("app");
    open().revoke("app");
    Map<String, String> head = new HashMap<>(store.entry("brokers").fields());
    head.put("relay", "#2 relay=a:1\n#2 relay-tls=off\n");
    head.computeIfPresent(broker.id(), (_, text) -> text.replace("name=", "name=#2 "));
    store.replace("brokers", head);
    assertThat(open().relay()).isEqualTo(Map.of("relay", "a:1", "relay-tls", "off"));
    assertThat(shown()).containsExactly(broker.withDenied(DenyReason.REVOKED));
  }

  @Test
  void aCopyDoesNotBringBackABrokerThatAFullListHasDropped() throws Exception {
    InvitedBroker broker = inviteInFormat1("app");
    beforeWrite(1, () -> FirstFormat.edit(store, list -> list.without(_ -> true)));
    assertThat(open().find(broker.id())).isNull();
  }

  @Test
  void aBusyListCausesNoSecondCopy() throws Exception {
    beforeWrite(1 + ListPage.COUNT, () -> inviteInFormat1("late"));
    assertThat(StoredIdentity.openToRevoke(store, time).all()).hasSize(1);
    assertThat(store.requests).containsOnlyOnce("pages/00");
  }

  /// The other upgrade comes before the register, the first page, a later one, and the head.
  @ParameterizedTest
  @ValueSource(ints = {0, 1, 9, 1 + ListPage.COUNT})
  void aSecondUpgradeAtTheSameTimeOverwritesNothing(int writes) throws Exception {
    InvitedBroker broker = inviteInFormat1("app");
    beforeWrite(writes, () -> upgradeAndRevoke(broker));
    assertThat(denialOf(open(), broker)).isEqualTo(DenyReason.REVOKED);
    assertThat(denialOf(open(), broker)).isEqualTo(DenyReason.REVOKED);
  }

  private void upgradeAndRevoke(InvitedBroker broker) throws IOException {
    StoredIdentity command = open();
    command.forgetEarlierBridges();
    command.revoke(broker.name());
    command.fileRevocations();
  }

  /// @return a bridge whose upgrade has left the broker `late` in the head
  private StoredIdentity upgradeWithALateBroker() throws IOException {
    beforeWrite(1, () -> inviteInFormat1("late"));
    StoredIdentity bridge = open();
    assertThat(Records.inHead(store).named("late")).hasSize(1);
    return bridge;
  }

  @Test
  void aSecondBridgeOverwritesNoRecordThatHasMoved() throws Exception {
    StoredIdentity bridge = upgradeWithALateBroker();
    store.beforeWrite =
        () -> {
          String id = open().refresh().iterator().next().id();
          open().change(id, it -> it.withCertificate("next", time.instant()));
        };
    bridge.refresh();
    assertThat(shown()).extracting(InvitedBroker::key).containsExactly("next");
  }

  @Test
  void aRecordThatIsRevokedWhileItMovesStaysRevoked() throws Exception {
    StoredIdentity bridge = upgradeWithALateBroker();
    store.beforeWrite = () -> open().revoke("late");
    bridge.refresh();
    assertThat(shown()).extracting(InvitedBroker::denied).containsExactly(DenyReason.REVOKED);
  }

  @Test
  void aRollbackOfTheHeadToFormat1UndoesNoRevocation() throws Exception {
    InvitedBroker broker = inviteInFormat1("app");
    Map<String, String> before = store.entry("brokers").fields();
    upgradeAndRevoke(broker);

    store.replace("brokers", before);

    assertThat(denialOf(open(), broker)).isEqualTo(DenyReason.REVOKED);
    assertThat(open().bridges.read()).containsExactly(BridgeRegister.EARLIER);
  }

  @Test
  void aBridgeUpgradesARestoredStoreWithTheRevocationsThatItKnows() throws Exception {
    InvitedBroker broker = inviteInFormat1("app");
    InvitedBroker other = inviteInFormat1("other");
    Map<String, VersionedEntries.Entry> snapshot = Map.copyOf(store.entries);
    upgradeAndRevoke(broker);
    StoredIdentity bridge = open();
    store.entries.clear();
    store.entries.putAll(snapshot);
    store.writesLeft = 2 + ListPage.COUNT; // the upgrade itself must have them

    bridge.refresh();

    assertThat(FirstFormat.isIn(store)).isFalse();
    assertThat(shown()).containsExactly(broker.withDenied(DenyReason.REVOKED), other);
    assertThat(bridge.all()).isEqualTo(shown());
    assertThat(bridge.withdrawals()).isZero();
  }
}
