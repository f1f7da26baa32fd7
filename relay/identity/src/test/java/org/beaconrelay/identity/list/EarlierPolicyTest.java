package org.beaconrelay.identity.list;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.beaconrelay.identity.Enrolments.assertDenied;

import java.io.IOException;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.beaconrelay.endpoint.tunnel.DenyReason;
import org.beaconrelay.identity.BridgeIdentity;
import org.beaconrelay.identity.Enrolments;
import org.beaconrelay.identity.InvitedBroker;
import org.beaconrelay.identity.InvitedBrokers;
import org.beaconrelay.identity.RefusedException;
import org.beaconrelay.identity.invitation.Invitation;
import org.beaconrelay.identity.list.BridgeRegister.Bridge;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A store is upgraded while a bridge still has the policy of the first format.
final class EarlierPolicyTest {
  @RegisterExtension private final Enrolments site = new Enrolments(Enrolments.Form.STORE);
  private final MemoryEntries store = site.store;
  private Predicate<String> allows = List.of("key", "brokers")::contains;
  private StoredIdentity identity;
  private InvitedBrokers bridge;
  private Invitation lost;
  private Invitation other;
  private Enrolments.Backup firstFormat;

  private final class WithPolicy implements VersionedEntries {
    private String allowed(String name) throws IOException {
      if (!allows.test(name)) {
        throw new RefusedException("403");
      }
      return name;
    }

    @Override
    public @Nullable Entry read(String name) throws IOException {
      return store.read(allowed(name));
    }

    @Override
    public @Nullable Entry read(String name, long version) throws IOException {
      return store.read(allowed(name), version);
    }

    @Override
    public boolean write(String name, Map<String, String> fields, long version) throws IOException {
      return store.write(allowed(name), fields, version);
    }
  }

  @BeforeEach
  void upgrade() throws Exception {
    lost = site.invite("lost");
    other = site.invite("other");
    assertThat(ListPage.of("lost")).isNotEqualTo(ListPage.of("other"));
    identity = StoredIdentity.open(new WithPolicy(), () -> site.now);
    identity.register("bridge", () -> true);
    bridge = new InvitedBrokers(identity, Enrolments.LIFETIME, () -> site.now, site.log::add);
    firstFormat = site.backUp();
    StoreUpgrade.run(store, () -> site.now);
    store.forgetEarlierBridges();
  }

  private void refresh() {
    assertThatThrownBy(identity::refresh).hasMessageContaining("403");
  }

  private StoredIdentity revoke() throws IOException {
    StoredIdentity command = StoredIdentity.open(store, () -> site.now);
    assertThat(command.revoke("lost")).isTrue();
    return command;
  }

  /// @return the name of a new broker in the page of `other`
  private String inviteNeighbour() throws Exception {
    int number = 0;
    while (ListPage.of("n" + number) != ListPage.of("other")) {
      number++;
    }
    site.invite("n" + number);
    return "n" + number;
  }

  private void assertServes(Invitation broker) throws IOException {
    assertThat(bridge.admit(broker.certificate())).isNotNull();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void itServesNoBrokerWhoseRevocationHasPassedItBy(boolean knowsTheFormat) throws Exception {
    if (knowsTheFormat) {
      refresh();
    }
    long revision = bridge.revision();
    revoke().fileRevocations();
    refresh();
    assertDenied(DenyReason.OLD_LIST, () -> bridge.admit(lost.certificate()));
    assertThat(bridge.revision()).isNotEqualTo(revision);
    assertServes(other);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void itServesNoBrokerThatAnotherBridgeHasLockedOut(boolean isInHead) throws Exception {
    refresh();
    String id = BridgeIdentity.idOf(lost.certificate());
    if (isInHead) { // as during the upgrade
      ListHead head = ListHead.parse(store.entry("brokers"));
      InvitedBroker record = site.folder().all().getFirst();
      store.replace("brokers", head.with(head.list().with(record)).toFields());
    }
    site.folder().change(id, it -> it.withDenied(DenyReason.TWO_KEYS));
    StoreUpgrade.run(store, () -> site.now);
    refresh();
    assertDenied(DenyReason.OLD_LIST, () -> bridge.admit(lost.certificate()));
  }

  @Test
  void anInvitationOrARevocationThatItHasSeenSuspendsNobody() throws Exception {
    refresh();
    StoredIdentity command = revoke();
    refresh();
    assertThat(identity.hasSuspendedPages()).isFalse();
    command.fileRevocations();
    inviteNeighbour();
    refresh();
    assertThat(identity.hasSuspendedPages()).isFalse();
    assertDenied(DenyReason.REVOKED, () -> bridge.admit(lost.certificate()));
    assertServes(other);
  }

  @Test
  void aTokenThatExpiresBetweenTwoRequestsSuspendsNobody() throws Exception {
    revoke().fileRevocations();
    store.requests.clear();
    allows = _ -> store.requests.size() < 2; // both for the head
    refresh();
    assertThat(identity.hasPages()).isTrue();
    assertThat(identity.hasSuspendedPages()).isFalse();
  }

  @Test
  void aRestoreOfTheFirstFormatEndsTheSuspension() throws Exception {
    StoredIdentity command = StoredIdentity.open(store, () -> site.now);
    command.revoke(inviteNeighbour());
    command.fileRevocations();
    refresh();
    firstFormat.restore();
    identity.setRelay(Enrolments.RELAY); // a change finds it before the refresh does
    identity.refresh();
    assertServes(other);
  }

  @Test
  void aRevocationNamesItUntilItHasItsRights() throws Exception {
    refresh();
    StoredIdentity command = StoredIdentity.open(store, () -> site.now);
    command.revoke(inviteNeighbour());
    command.fileRevocations();
    refresh();
    assertThat(command.readConfirmations().awaited())
        .extracting(Bridge::name)
        .containsExactly("bridge");
    assertDenied(DenyReason.OLD_LIST, () -> bridge.admit(other.certificate()));

    allows = _ -> true;
    identity.refresh();
    assertServes(other);
    assertThat(command.readConfirmations().confirmed()).hasSize(1);
    assertThat(ListHead.parse(store.entry("brokers")).list().others()).isEmpty();
  }

  @Test
  void itReportsOnceAnHourAndAtItsStop() throws Exception {
    store.requests.clear();
    for (int i = 0; i < 9; i++) {
      site.pass(Duration.ofMinutes(10));
      refresh();
    }
    assertThat(Collections.frequency(store.requests, "!brokers")).isEqualTo(2);
    identity.unregister();
    assertThat(revoke().bridges().read()).isEmpty();
  }

  @Test
  void othersDoNotForgetIt() throws Exception {
    refresh();
    site.pass(Duration.ofDays(8));
    StoredIdentity next = StoredIdentity.open(store, () -> site.now);
    next.register("next", () -> true);
    next.refresh();
    assertThat(next.bridges().read()).extracting(Bridge::name).containsExactly("next", "bridge");
  }
}
