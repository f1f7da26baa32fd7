package org.beaconrelay.identity.list;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.StringReader;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Properties;
import java.util.Random;
import java.util.TreeMap;
import org.beaconrelay.endpoint.tunnel.DenyReason;
import org.beaconrelay.identity.BridgeIdentity;
import org.beaconrelay.identity.Enrolments;
import org.beaconrelay.identity.InvitedBroker;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The change from the first format of a store to the second.
final class StoreUpgradeTest {
  @RegisterExtension private final Enrolments site = new Enrolments(Enrolments.Form.STORE);
  private final MemoryEntries store = site.store;

  private StoredIdentity open() throws IOException {
    return StoredIdentity.open(store, () -> site.now);
  }

  private boolean upgrade() throws IOException {
    return StoreUpgrade.run(store, () -> site.now);
  }

  private static @Nullable DenyReason denialOf(BridgeIdentity identity, InvitedBroker broker)
      throws IOException {
    return Objects.requireNonNull(identity.find(broker.id())).denied();
  }

  /// Nothing catches it, as nothing catches SIGKILL.
  private static final class Killed extends Error {
    private static final long serialVersionUID = 1L;
  }

  /// A bridge and a command that change the list, and what it must have then.
  private final class Load {
    final StoredIdentity bridge = open();
    final StoredIdentity command = open();
    final Map<String, InvitedBroker> expected = new TreeMap<>();
    final Random random;

    Load(int seed) throws IOException {
      random = new Random(seed);
      Records.add(command, 12, site.now).forEach(broker -> expected.put(broker.name(), broker));
    }

    void step() throws IOException {
      site.pass(Duration.ofSeconds(1));
      String name = "site-" + random.nextInt(16);
      InvitedBroker broker = expected.get(name);
      if (broker == null || broker.denied() != null) {
        InvitedBroker next = Records.of(name, site.now);
        command.add(List.of(next), _ -> expected.put(name, next));
        assertThat(expected).containsEntry(name, next);
        return;
      }
      InvitedBroker revoked = broker.withDenied(DenyReason.REVOKED);
      switch (random.nextInt(6)) {
        case 0 -> command.add(List.of(Records.of(name, site.now)), _ -> Assertions.fail(name));
        case 1 -> {
          assertThat(command.revoke(name)).isTrue();
          expected.put(name, revoked);
        }
        case 2 -> {
          if (Records.readAsEarlierVersion(store).brokers().containsKey(broker.id())) {
            Records.writeAsEarlierVersion(store, list -> list.with(revoked));
            expected.put(name, revoked);
          }
        }
        default -> {
          InvitedBroker renewed =
              broker.withCertificate("key" + random.nextInt(), site.now.plus(Enrolments.LIFETIME));
          assertThat(bridge.find(broker.id())).isNotNull();
          assertThat(
                  bridge.change(
                      broker.id(),
                      it -> it.withCertificate(renewed.key(), site.now.plus(Enrolments.LIFETIME))))
              .isEqualTo(renewed);
          expected.put(name, renewed);
        }
      }
    }

    void assertNothingIsLost() throws IOException {
      assertThat(open().all()).isEqualTo(List.copyOf(expected.values()));
      bridge.refresh();
      assertThat(bridge.all()).isEqualTo(List.copyOf(expected.values()));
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
      Load load = new Load(1);
      try {
        StoreUpgrade.run(new Doomed(load, writes, lastWriteArrives), () -> site.now);
      } catch (Killed _) {
        formatsAfterKill.add(open().hasPages());
      }
      load.assertNothingIsLost();
      for (int i = 0; i < 5; i++) {
        load.step();
      }
      load.assertNothingIsLost();
      upgrade();
      load.assertNothingIsLost();
      assertThat(load.bridge.hasPages()).isTrue();
      assertThat(Records.readAsEarlierVersion(store).brokers()).hasSize(1);
    }
    assertThat(formatsAfterKill).hasSizeGreaterThan(ListPage.COUNT).contains(false, true);
  }

  @Test
  void aBridgeUsesOnlyTheOldEntryUntilThenAndLosesNoBrokerByIt() throws Exception {
    StoredIdentity bridge = open();
    bridge.register("bridge", () -> true);
    store.requests.clear();
    List<InvitedBroker> brokers = Records.add(bridge, 50, site.now);
    bridge.refresh();
    assertThat(store.requests).containsOnly("brokers", "!brokers");
    assertThat(Records.readAsEarlierVersion(store).toFields())
        .isEqualTo(store.entry("brokers").fields());

    assertThat(upgrade()).isTrue();
    assertThat(upgrade()).isFalse();
    assertThat(bridge.refresh()).containsExactlyInAnyOrderElementsOf(brokers);
    assertThat(bridge.withdrawals()).isZero();
  }

  @Test
  void aRefreshOfTheFirstFormatReadsTheListOnce() throws Exception {
    InvitedBroker broker = Records.add(site.folder(), 1, site.now).getFirst();
    site.folder().recordSeen(broker.id(), site.now);
    store.requests.clear();
    site.folder().refresh();
    site.folder().refresh();
    assertThat(store.requests).containsExactly("brokers", "!brokers", "brokers");
  }

  @Test
  void anEarlierVersionFindsNoBrokerAndCannotInvite() throws Exception {
    site.invite("broker");
    upgrade();
    BrokerList seen = Records.readAsEarlierVersion(store);
    assertThat(seen.infoHash()).isEqualTo(site.folder().infoHash());
    assertThat(seen.brokers().values()).noneMatch(broker -> broker.isActive(site.now));
    Properties relay = new Properties();
    relay.load(new StringReader(seen.relay()));
    assertThat(relay).isEmpty();
    assertThat(open().relay()).isEqualTo(Enrolments.RELAY);
  }

  @Test
  void aWriteOfAnEarlierVersionUndoesNeitherTheFormatNorARevocation() throws Exception {
    List<InvitedBroker> brokers = Records.add(site.folder(), 2, site.now);
    upgrade();
    StoredIdentity bridge = open();
    StoredIdentity command = open();
    command.revoke(brokers.getFirst().name());
    command.fileRevocations();
    InvitedBroker late = Records.of("late", site.now);
    Records.writeAsEarlierVersion(store, list -> list.withRelay("relay=a:1\n").with(late));

    assertThat(bridge.refresh()).hasSize(3);
    assertThat(denialOf(bridge, brokers.getFirst())).isEqualTo(DenyReason.REVOKED);
    assertThat(store.entry("brokers").fields())
        .containsEntry("format", "2")
        .containsEntry("relay", "#2 relay=a:1\n");
    upgrade();
    assertThat(open().all()).hasSize(3).contains(late, brokers.getLast());
  }

  /// As an earlier `beacon invite` does, when an earlier bridge has written its relay options.
  private InvitedBroker inviteAsEarlierVersion(String name) throws IOException {
    site.pass(Duration.ofSeconds(1));
    InvitedBroker broker = Records.of(name, site.now);
    Records.writeAsEarlierVersion(store, list -> list.withNew(List.of(broker), site.now));
    return broker;
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void anEarlierVersionCannotTakeTheNameOfABroker(boolean bridgeRuns) throws Exception {
    InvitedBroker owner = Records.add(site.folder(), 1, site.now).getFirst();
    upgrade();
    StoredIdentity bridge = open();
    inviteAsEarlierVersion(owner.name());
    InvitedBroker free = inviteAsEarlierVersion("with-free-name");
    if (bridgeRuns) {
      assertThat(bridge.refresh()).containsExactlyInAnyOrder(owner, free);
    } else {
      open().setRelay(Map.of("relay", "a:1")); // rewrites the head
      upgrade();
    }
    assertThat(open().all()).containsExactly(owner, free);
  }

  @Test
  void anEarlierVersionRemovesNoRevocationWithAnInvitation() throws Exception {
    InvitedBroker revoked = Records.add(site.folder(), 1, site.now).getFirst();
    upgrade();
    open().revoke(revoked.name());
    InvitedBroker next = inviteAsEarlierVersion(revoked.name());
    open().refresh();
    assertThat(denialOf(open(), revoked)).isEqualTo(DenyReason.REVOKED);
    assertThat(denialOf(open(), next)).isNull();
  }

  @Test
  void aCopyDoesNotBringBackABrokerThatAFullListHasDropped() throws Exception {
    InvitedBroker broker = Records.add(site.folder(), 1, site.now).getFirst();
    BridgeRegister.create(store, true);
    store.beforeWrite = () -> Records.writeAsEarlierVersion(store, list -> list.without(_ -> true));
    upgrade();
    assertThat(open().find(broker.id())).isNull();
  }

  @Test
  void aSecondUpgradeAtTheSameTimeOverwritesNothing() throws Exception {
    InvitedBroker broker = Records.add(site.folder(), 1, site.now).getFirst();
    BridgeRegister.create(store, true);
    store.beforeWrite = () -> upgradeAndRevoke(broker);
    upgrade();
    assertThat(denialOf(open(), broker)).isEqualTo(DenyReason.REVOKED);
  }

  private void upgradeAndRevoke(InvitedBroker broker) throws IOException {
    upgrade();
    StoredIdentity command = open();
    command.revoke(broker.name());
    command.fileRevocations();
  }

  @Test
  void aSecondUpgradeOverwritesNoRecordThatHasMoved() throws Exception {
    upgrade();
    InvitedBroker late = Records.of("late", site.now);
    Records.writeAsEarlierVersion(store, list -> list.with(late));
    store.beforeWrite =
        () -> {
          upgrade();
          open().change(late.id(), it -> it.withCertificate("next", site.now));
        };
    upgrade();
    assertThat(open().all()).extracting(InvitedBroker::key).containsExactly("next");
  }

  @Test
  void aRecordThatIsRevokedWhileItMovesStaysRevoked() throws Exception {
    upgrade();
    InvitedBroker late = Records.of("late", site.now);
    Records.writeAsEarlierVersion(store, list -> list.with(late));
    store.beforeWrite = () -> open().revoke("late");
    upgrade();
    assertThat(denialOf(open(), late)).isEqualTo(DenyReason.REVOKED);
  }

  @Test
  void aRollbackToTheFirstFormatUndoesNoRevocation() throws Exception {
    InvitedBroker broker = Records.add(site.folder(), 1, site.now).getFirst();
    Map<String, String> before = store.entry("brokers").fields();
    upgradeAndRevoke(broker);
    StoredIdentity bridge = open();

    store.replace("brokers", before);
    bridge.refresh();
    assertThat(bridge.hasPages()).isFalse();
    assertThat(denialOf(open(), broker)).isEqualTo(DenyReason.REVOKED);

    store.replace("brokers", before); // and no bridge runs
    upgrade();
    assertThat(denialOf(open(), broker)).isEqualTo(DenyReason.REVOKED);
  }

  @Test
  void aBridgeWithoutAccessToThePagesKeepsItsBrokersAndLearnsOfRevocations() throws Exception {
    List<InvitedBroker> brokers = Records.add(site.folder(), 2, site.now);
    upgrade();
    open().revoke(brokers.getFirst().name());
    store.entries.keySet().removeIf(name -> name.startsWith("pages/"));
    assertThatThrownBy(site.folder()::refresh).hasMessageContaining("`pages/00` is missing");
    assertThat(denialOf(site.folder(), brokers.getFirst())).isEqualTo(DenyReason.REVOKED);
    assertThat(denialOf(site.folder(), brokers.getLast())).isNull();
  }

  @Test
  void aListThatFillsUpNamesTheUpgrade() throws Exception {
    StoredIdentity identity = open();
    Records.add(identity, 399, site.now);
    assertThat(identity.isNearlyFull()).isFalse();
    Records.add(identity, 400, site.now);
    assertThat(identity.isNearlyFull()).isTrue();
    assertThatThrownBy(() -> Records.add(identity, 1_500, site.now))
        .hasMessageContaining("beacon store upgrade");
    upgrade();
    assertThat(Records.add(identity, 1_500, site.now)).hasSize(1_100);
    assertThat(identity.isNearlyFull()).isFalse();
  }
}
