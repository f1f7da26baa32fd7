package org.beaconrelay.identity;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.StringReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.PublicKey;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Properties;
import java.util.Random;
import org.beaconrelay.endpoint.broker.Broker;
import org.beaconrelay.endpoint.tls.EndpointIdentity;
import org.beaconrelay.identity.invitation.BrokerMembership;
import org.beaconrelay.identity.invitation.Invitation;
import org.beaconrelay.machines.tunnel.DeniedException;
import org.beaconrelay.machines.tunnel.DenyReason;
import org.beaconrelay.testing.Seeded;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.EnumSource;

/// A broker changes its key at each renewal, so that the bridge notices a copy.
///
/// `-Dbeacon.rounds=1000` tries more histories.
@ExtendWith(Seeded.class)
@ParameterizedClass
@EnumSource(Enrolments.Form.class)
@Tag("long")
final class KeyChangeTest {
  private static final int ROUNDS = Integer.getInteger("beacon.rounds", Seeded.cases(10));
  private static final int RENEWALS = 10;
  private static final Duration DAY = Duration.ofDays(1);

  @RegisterExtension private final Enrolments site;
  @TempDir private Path directory;

  KeyChangeTest(Enrolments.Form form) {
    site = new Enrolments(form);
  }

  /// The fate of a request and its answer.
  private enum Fate {
    ARRIVE,
    LOSE_REQUEST,
    LOSE_ANSWER
  }

  private static final class LostException extends IOException {
    private static final long serialVersionUID = 1L;
  }

  private BrokerMembership open(Path folder, @Nullable Invitation invitation) throws Exception {
    BrokerMembership broker = BrokerMembership.open(folder, invitation, site.now);
    broker.keep();
    return broker;
  }

  private void renew(BrokerMembership broker, Fate fate) throws IOException {
    broker.renew((shown, request) -> certify(shown, request, fate), () -> site.now);
  }

  private byte[] certify(EndpointIdentity identity, Broker.Request request, Fate fate)
      throws IOException {
    X509Certificate shown = identity.chain().getFirst();
    byte[] sent = request.create();
    if (fate == Fate.LOSE_REQUEST) {
      throw new LostException();
    }
    byte[] answer = site.bridge().certify(shown, sent).answer();
    if (fate == Fate.LOSE_ANSWER) {
      throw new LostException();
    }
    return answer;
  }

  private static Fate anyFate(Random random) {
    return Fate.values()[random.nextInt(Fate.values().length)];
  }

  private static PublicKey keyOf(BrokerMembership broker) {
    return broker.enrolmentIdentity().chain().getFirst().getPublicKey();
  }

  @Test
  void aSingleBrokerIsNeverLockedOut(Random random) throws Exception {
    for (int round = 0; round < ROUNDS; round++) {
      Path folder = directory.resolve("broker" + round);
      Invitation invitation = site.invite("broker" + round);
      String id = BridgeIdentity.idOf(invitation.certificate());
      List<InvitedBroker> backups =
          new ArrayList<>(List.of(Objects.requireNonNull(site.folder().find(id))));
      BrokerMembership broker = open(folder, invitation);
      for (int i = 0; i < RENEWALS; i++) {
        try {
          renew(broker, anyFate(random));
        } catch (LostException e) {
          // It tries again.
        }
        backups.add(site.folder().find(id));
        if (random.nextInt(3) == 0) {
          site.restore(backups.get(random.nextInt(backups.size())));
        }
        if (random.nextBoolean()) {
          broker = open(folder, invitation); // it crashed
        }
        site.pass(Duration.ofMinutes(1 + random.nextInt(5)));
      }
      renew(broker, Fate.ARRIVE);
      X509Certificate certificate = broker.identity(site.now).chain().getFirst();
      assertThat(site.bridge().admit(certificate).name()).isEqualTo("broker" + round);
    }
  }

  @Test
  void aCopyIsNoticedWhenBothHaveRenewedTwice(Random random) throws Exception {
    for (int round = 0; round < ROUNDS; round++) {
      Path folder = directory.resolve("broker" + round);
      BrokerMembership original = open(folder, site.invite("broker" + round));
      renew(original, Fate.ARRIVE);
      if (random.nextBoolean()) {
        assertThatThrownBy(() -> renew(original, anyLoss(random)))
            .isInstanceOf(LostException.class);
      }
      Path copied = Files.createDirectory(directory.resolve("copy" + round));
      Files.copy(folder.resolve("broker"), copied.resolve("broker"));
      List<BrokerMembership> both = List.of(original, open(copied, null));
      assertThatThrownBy(() -> renewBothTwice(both, random))
          .isInstanceOfSatisfying(
              DeniedException.class, e -> assertThat(e.reason()).isEqualTo(DenyReason.TWO_KEYS));
      for (BrokerMembership each : both) {
        assertThatThrownBy(() -> renew(each, Fate.ARRIVE)).isInstanceOf(DeniedException.class);
      }
    }
  }

  private static Fate anyLoss(Random random) {
    return random.nextBoolean() ? Fate.LOSE_REQUEST : Fate.LOSE_ANSWER;
  }

  private void renewBothTwice(List<BrokerMembership> both, Random random) throws IOException {
    int[] renewals = new int[2];
    while (renewals[0] < 2 || renewals[1] < 2) {
      int next = random.nextInt(2);
      site.pass(DAY);
      try {
        renew(both.get(next), anyFate(random));
        renewals[next]++;
      } catch (LostException e) {
        // It tries again.
      }
    }
  }

  @Test
  void brokersCanShareADirectory() throws Exception {
    BrokerMembership one = open(directory, site.invite("broker"));
    renew(one, Fate.ARRIVE);
    BrokerMembership other = open(directory, null);
    for (int i = 0; i < 3; i++) {
      site.pass(DAY.multipliedBy(4));
      renew(one, Fate.ARRIVE);
      renew(other, Fate.ARRIVE);
      assertThat(other.identity(site.now).chain()).isEqualTo(one.identity(site.now).chain());
    }

    BrokerMembership starting = BrokerMembership.open(directory, null, site.now);
    renew(one, Fate.ARRIVE);
    starting.keep(); // must not bring back the old key
    renew(open(directory, null), Fate.ARRIVE);
  }

  /// A bridge with a slow store can get to a request after the broker has given up on it.
  @Test
  void aLateRequestLocksNobodyOutAfterARestartAndAReload() throws Exception {
    BrokerMembership broker = open(directory, site.invite("broker"));
    renew(broker, Fate.ARRIVE);
    X509Certificate shown = broker.enrolmentIdentity().certificate();
    List<byte[]> late = new ArrayList<>();
    BrokerMembership.Bridge slow =
        (_, request) -> {
          late.add(request.create());
          throw new LostException();
        };
    assertThatThrownBy(() -> broker.renewEarly(slow, () -> site.now))
        .isInstanceOf(LostException.class);

    site.pass(Duration.ofSeconds(5));
    BrokerMembership restarted = open(directory, null);
    renewEarly(restarted);
    site.bridge().certify(shown, late.getFirst());

    site.pass(Duration.ofHours(1));
    renewEarly(restarted);
    assertThat(keyOf(restarted)).isNotEqualTo(shown.getPublicKey());
  }

  @Test
  void brokersOfADirectoryChangeTheKeyOnceWhenAllAreReloaded() throws Exception {
    BrokerMembership one = open(directory, site.invite("broker"));
    renew(one, Fate.ARRIVE);
    PublicKey first = keyOf(one);
    BrokerMembership other = open(directory, null);
    site.pass(DAY);
    renewEarly(one);
    renewEarly(other);
    assertThat(keyOf(other)).isEqualTo(keyOf(one)).isNotEqualTo(first);
  }

  private void renewEarly(BrokerMembership broker) throws IOException {
    broker.renewEarly((shown, request) -> certify(shown, request, Fate.ARRIVE), () -> site.now);
  }

  @Test
  void theNextKeyIsAddedToTheFileAndAFileWithoutOneOpens() throws Exception {
    BrokerMembership broker = open(directory, site.invite("broker"));
    renew(broker, Fate.ARRIVE);
    PublicKey first = keyOf(broker);
    Properties before = file();
    assertThat(before)
        .containsOnlyKeys(
            "origin", "key-time", "public-key", "private-key", "enrolment", "certificate");

    site.requestOf(broker);
    assertThat(file()).hasSize(8).containsAllEntriesOf(before);

    Files.writeString(
        directory.resolve("broker"),
        """
        origin=%s
        public-key=%s
        private-key=%s
        enrolment=%s
        certificate=%s
        """
            .formatted(
                before.get("origin"),
                before.get("public-key"),
                before.get("private-key"),
                before.get("enrolment"),
                before.get("certificate")));
    BrokerMembership updated = open(directory, null);
    renew(updated, Fate.ARRIVE);
    assertThat(keyOf(updated)).isNotEqualTo(first);
  }

  private Properties file() throws IOException {
    Properties values = new Properties();
    values.load(new StringReader(Files.readString(directory.resolve("broker"))));
    return values;
  }
}
