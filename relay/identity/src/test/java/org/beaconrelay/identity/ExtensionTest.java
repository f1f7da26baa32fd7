package org.beaconrelay.identity;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.beaconrelay.identity.Enrolments.certificateOf;

import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import org.beaconrelay.identity.directory.BridgeFolder;
import org.beaconrelay.identity.invitation.BrokerMembership;
import org.beaconrelay.identity.invitation.Invitation;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.EnumSource;

/// A reusable invitation is extended, and running brokers change to the new copy.
@ParameterizedClass
@EnumSource(Enrolments.Form.class)
final class ExtensionTest {
  private static final Duration FIRST = Duration.ofDays(5);
  private static final Duration YEAR = Duration.ofDays(365);

  @RegisterExtension private final Enrolments site;
  private Invitation first;
  private BrokerMembership pod;

  ExtensionTest(Enrolments.Form form) {
    site = new Enrolments(form);
  }

  @BeforeEach
  void enrol() throws Exception {
    first = reusable("pods", FIRST);
    pod = BrokerMembership.open(null, first, site.now);
    site.renew(pod);
  }

  private Invitation reusable(String name, Duration valid) throws Exception {
    return site.folder().invite(name, new TreeSet<>(), true, valid);
  }

  private static Instant endOf(X509Certificate certificate) {
    return certificate.getNotAfter().toInstant();
  }

  @Test
  void theNewCopyLastsLongerAndTheOldOneDoesNot() throws Exception {
    Invitation next = site.folder().inviteAgain("pods", YEAR);
    assertThat(site.another().all().getFirst().invitedUntil()).isEqualTo(site.now.plus(YEAR));
    assertThat(pod.offer(next, site.now)).isTrue();
    assertThat(pod.renewalTime()).isBefore(site.now);
    assertThat(pod.canWait(YEAR, site.now)).isZero();
    site.renew(pod);
    assertThat(endOf(certificateOf(pod, site.now))).isEqualTo(site.now.plus(Enrolments.LIFETIME));
    assertThat(pod.reusableInvitation()).isEqualTo(next.certificate());
    assertThat(pod.offer(next, site.now)).isFalse();

    BrokerMembership ofOldCopy = BrokerMembership.open(null, first, site.now);
    site.renew(ofOldCopy);
    assertThat(endOf(certificateOf(ofOldCopy, site.now))).isEqualTo(site.now.plus(FIRST));
  }

  @Test
  void aShortExtensionCountsAndAShorterCopyTakesNothingAway() throws Exception {
    Duration longer = FIRST.plusMinutes(1);
    pod.offer(site.folder().inviteAgain("pods", longer), site.now);
    site.folder().inviteAgain("pods", Duration.ofHours(1));
    site.renew(pod);
    assertThat(endOf(certificateOf(pod, site.now))).isEqualTo(site.now.plus(longer));
    assertThat(site.folder().all().getFirst().invitedUntil()).isEqualTo(site.now.plus(longer));
  }

  @Test
  void oneThatHasEndedCanBeExtendedButNoRevokedOne() throws Exception {
    site.pass(FIRST.plusDays(1));
    assertThatThrownBy(() -> site.folder().inviteAgain("pods", null))
        .hasMessageContaining("--valid");
    pod.offer(site.folder().inviteAgain("pods", YEAR), site.now);
    site.renew(pod);
    assertThat(site.bridge().admit(certificateOf(pod, site.now)).name()).isEqualTo("pods");
    assertThatThrownBy(() -> reusable("pods", YEAR)).hasMessageContaining("--again --valid");
    site.folder().revoke("pods");
    assertThatThrownBy(() -> site.folder().inviteAgain("pods", YEAR))
        .hasMessageContaining("no valid reusable invitation");
  }

  @Test
  void aWrongInvitationCostsNoAccess() throws Exception {
    Invitation once = site.invite("once");
    assertThatThrownBy(() -> pod.offer(once, site.now)).hasMessageContaining("only once");
    Invitation brief = reusable("brief", Duration.ofSeconds(1));
    pod.offer(reusable("revoked", YEAR), site.now);
    site.folder().revoke("revoked");
    assertThatThrownBy(() -> site.renew(pod)).hasMessageContaining("new invitation does not work");
    site.pass(Duration.ofDays(3));
    X509Certificate before = pod.certificate();
    site.renew(pod);
    assertThat(pod.certificate()).isNotEqualTo(before);
    assertThat(pod.reusableInvitation()).isEqualTo(first.certificate());
    assertThatThrownBy(() -> pod.offer(brief, site.now)).hasMessageContaining("expired");
    assertThat(pod.renewalTime()).isAfter(site.now);
  }

  @Test
  void anInvitationOfAnotherBridgeCaNeedsARestart(@TempDir Path directory) throws Exception {
    BridgeFolder other = BridgeFolder.openOrCreate(directory, () -> site.now);
    other.setRelay(Enrolments.RELAY);
    Invitation foreign = other.invite("pods", new TreeSet<>(), true, YEAR);
    assertThatThrownBy(() -> pod.offer(foreign, site.now)).hasMessageContaining("Restart");
  }

  @Test
  void itsRelayIsTriedBeforeItIsUsed() throws Exception {
    Map<String, String> moved = new TreeMap<>(Map.of("relay", "next.example.com:443"));
    site.folder().setRelay(moved);
    pod.offer(site.folder().inviteAgain("pods", YEAR), site.now);
    assertThat(pod.nextRelay()).isEqualTo(moved);
    site.renew(pod);
    assertThat(pod.relay()).isEqualTo(Enrolments.RELAY);
  }

  @Test
  void itsRelayIsForgottenWithIt() throws Exception {
    site.folder().setRelay(Map.of("relay", "next.example.com:443"));
    pod.offer(site.folder().inviteAgain("pods", YEAR), site.now);
    pod.offer(first, site.now);
    assertThat(pod.nextRelay()).isNull();
  }

  @Test
  void aRenewalBringsBackAnExtensionThatARestoreHasLost() throws Exception {
    Enrolments.Backup backup = site.backUp();
    pod.offer(site.folder().inviteAgain("pods", YEAR), site.now);
    backup.restore();
    site.renew(pod);
    assertThat(site.another().all().getFirst().invitedUntil()).isEqualTo(site.now.plus(YEAR));
  }

  @Test
  void aRestartFindsTheNewCopyInTheDirectory(@TempDir Path directory) throws Exception {
    BrokerMembership broker = BrokerMembership.open(directory, first, site.now);
    broker.keep();
    site.renew(broker);
    Invitation next = site.folder().inviteAgain("pods", YEAR);
    broker.offer(next, site.now);
    site.renew(broker);
    assertThat(BrokerMembership.open(directory, next, site.now).certificate())
        .isEqualTo(broker.certificate());
  }
}
