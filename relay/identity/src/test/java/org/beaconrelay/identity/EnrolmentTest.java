package org.beaconrelay.identity;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.beaconrelay.identity.Enrolments.assertDenied;
import static org.beaconrelay.identity.Enrolments.certificateOf;

import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPair;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.List;
import java.util.TreeSet;
import org.beaconrelay.base.pki.CertificateAuthority;
import org.beaconrelay.base.pki.PkiException;
import org.beaconrelay.endpoint.tls.EndpointIdentity;
import org.beaconrelay.identity.invitation.BrokerMembership;
import org.beaconrelay.identity.invitation.CertificateRequest;
import org.beaconrelay.identity.invitation.Invitation;
import org.beaconrelay.machines.tunnel.DenyReason;
import org.beaconrelay.protocol.EnrolmentMark;
import org.beaconrelay.protocol.Role;
import org.bouncycastle.asn1.pkcs.PKCSObjectIdentifiers;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.ExtendedKeyUsage;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.ExtensionsGenerator;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;
import org.bouncycastle.pkcs.PKCS10CertificationRequestBuilder;
import org.bouncycastle.pkcs.jcajce.JcaPKCS10CertificationRequestBuilder;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.EnumSource;

/// The access that an invitation gives: to which broker, and for how long.
@ParameterizedClass
@EnumSource(Enrolments.Form.class)
final class EnrolmentTest {
  private static final Duration HOUR = Duration.ofHours(1);
  private static final Duration DAY = Duration.ofDays(1);

  @RegisterExtension private final Enrolments site;
  @TempDir private Path directory;

  EnrolmentTest(Enrolments.Form form) {
    site = new Enrolments(form);
  }

  private BrokerMembership join(Invitation invitation) throws PkiException {
    return BrokerMembership.open(null, invitation, site.now);
  }

  @Test
  void issuesABrokerCertificateAndNothingElse() throws Exception {
    BrokerMembership broker = join(site.invite("cluster-eu-1"));
    assertThat(EnrolmentMark.isOn(certificateOf(broker, site.now))).isTrue();

    site.renew(broker);
    EndpointIdentity identity = broker.identity(site.now);
    X509Certificate certificate = identity.chain().getFirst();
    assertThat(identity.fault(Role.BROKER, site.now)).isNull();
    assertThat(identity.namesFault()).isNull();
    assertThat(certificate.getBasicConstraints()).isEqualTo(-1);
    assertThat(certificate.getNotAfter().toInstant()).isEqualTo(site.now.plus(Enrolments.LIFETIME));
    assertThat(site.bridge().admit(certificate).name()).isEqualTo("cluster-eu-1");
    assertThat(site.log)
        .containsExactly("broker cluster-eu-1 has a certificate until 2030-01-08T00:00:00Z");
  }

  @Test
  void belongsToTheFirstKeyThatUsesIt() throws Exception {
    Invitation invitation = site.invite("broker");
    BrokerMembership first = join(invitation);
    site.renew(first);
    site.ask(first); // the answer was lost
    BrokerMembership second = join(invitation);

    assertDenied(DenyReason.TWO_KEYS, () -> site.ask(second));
    assertDenied(DenyReason.TWO_KEYS, () -> site.bridge().admit(certificateOf(first, site.now)));
    assertDenied(DenyReason.TWO_KEYS, () -> site.ask(first));

    site.folder().revoke("broker");
    site.renew(join(site.invite("broker")));
  }

  @Test
  void certificatesOfASharedInvitationExpireWithIt() throws Exception {
    Invitation invitation =
        site.folder().invite("pods", new TreeSet<>(List.of("vault")), true, DAY.multipliedBy(10));
    BrokerMembership first = join(invitation);
    site.renew(first);
    X509Certificate open = certificateOf(first, site.now);
    site.pass(DAY.multipliedBy(5));
    BrokerMembership second = join(invitation);
    site.renew(second);
    assertThat(certificateOf(second, site.now).getNotAfter())
        .isEqualTo(invitation.certificate().getNotAfter());
    assertThat(site.bridge().admit(certificateOf(second, site.now)).services())
        .containsExactly("vault");

    // An open connection ends too, and no new key gets a certificate.
    site.pass(DAY.multipliedBy(5).plusSeconds(1));
    assertDenied(DenyReason.EXPIRED, () -> site.bridge().admit(open));
    assertDenied(DenyReason.EXPIRED, () -> site.ask(second));
  }

  @Test
  void anOpenConnectionNeedsACertificateThatIsValidNow() throws Exception {
    BrokerMembership broker = site.enrol("broker");
    X509Certificate first = certificateOf(broker, site.now);
    site.pass(DAY.multipliedBy(4));
    site.renew(broker);
    site.pass(DAY.multipliedBy(6));
    assertThat(site.bridge().admit(first).name()).isEqualTo("broker");

    site.pass(DAY.multipliedBy(2));
    assertDenied(DenyReason.EXPIRED, () -> site.bridge().admit(first));
    site.renew(broker); // it was offline, and is back
    assertThat(site.bridge().admit(certificateOf(broker, site.now)).name()).isEqualTo("broker");
  }

  @Test
  void aListFromABackupLocksNobodyOut() throws Exception {
    BrokerMembership broker = site.enrol("broker");
    InvitedBroker backup = site.folder().all().getFirst();
    site.pass(DAY.multipliedBy(5));
    site.renew(broker);
    site.pass(DAY.multipliedBy(5));
    site.restore(backup);
    assertThat(site.bridge().admit(certificateOf(broker, site.now)).name()).isEqualTo("broker");
    site.renew(broker);
  }

  @Test
  void aStolenCertificateGetsNoOther() throws Exception {
    Invitation invitation = site.folder().invite("pods", new TreeSet<>(), true, DAY);
    BrokerMembership pod = join(invitation);
    site.renew(pod);
    X509Certificate stolen = certificateOf(pod, site.now);
    byte[] request = CertificateRequest.make(CertificateAuthority.newKeys(), "");
    assertDenied(DenyReason.BAD_REQUEST, () -> site.bridge().certify(stolen, request));
    site.bridge().certify(invitation.certificate(), request);
  }

  @Test
  void renewsACertificateThatExpiredMonthsAgo() throws Exception {
    BrokerMembership broker = join(site.invite("broker"));
    site.renew(broker);
    assertThat(broker.renewalTime()).isEqualTo(site.now.plus(Enrolments.LIFETIME.dividedBy(2)));

    site.pass(DAY.multipliedBy(96));
    assertThat(EnrolmentMark.isOn(certificateOf(broker, site.now))).isTrue();
    site.renew(broker);
    assertThat(EnrolmentMark.isOn(certificateOf(broker, site.now))).isFalse();

    site.pass(DAY.multipliedBy(98));
    assertThat(broker.enrolmentIdentity().fault(Role.BROKER, site.now)).isNotNull();
  }

  @Test
  void aRenewalCanWaitOnlyWhileTheCertificateIsValid() throws Exception {
    BrokerMembership broker = join(site.invite("broker"));
    assertThat(broker.canWait(DAY, site.now)).isZero();
    site.renew(broker);

    assertThat(broker.canWait(DAY, site.now)).isEqualTo(DAY);
    assertThat(broker.canWait(DAY, broker.renewalTime()))
        .isEqualTo(Enrolments.LIFETIME.dividedBy(8));
    assertThat(broker.canWait(DAY, site.now.plus(Enrolments.LIFETIME).plus(DAY))).isZero();
  }

  @Test
  void endsWhenItIsRevokedOrReplaced() throws Exception {
    BrokerMembership broker = join(site.invite("broker"));
    site.renew(broker);
    assertThat(site.folder().revoke("other")).isFalse();
    assertThat(site.folder().revoke("broker")).isTrue();
    X509Certificate certificate = certificateOf(broker, site.now);
    assertDenied(DenyReason.REVOKED, () -> site.bridge().admit(certificate));

    site.invite("broker"); // replaces the old one
    assertDenied(DenyReason.UNKNOWN, () -> site.bridge().admit(certificate));
  }

  @Test
  void needsAUniqueName() throws Exception {
    site.invite("broker");
    assertThatThrownBy(() -> site.invite("broker")).hasMessageContaining("beacon revoke broker");
    site.pass(HOUR.plusSeconds(1));
    site.invite("broker"); // the first one has expired unused
    assertThatThrownBy(() -> site.invite("../broker")).hasMessageStartingWith("a name has");
    assertThat(site.folder().all()).hasSize(1);
  }

  // ---- requests for more

  private void assertRefused(X500Name name, ExtensionsGenerator extensions) throws Exception {
    KeyPair keys = CertificateAuthority.newKeys();
    PKCS10CertificationRequestBuilder request =
        new JcaPKCS10CertificationRequestBuilder(name, keys.getPublic());
    if (!extensions.isEmpty()) {
      request.addAttribute(PKCSObjectIdentifiers.pkcs_9_at_extensionRequest, extensions.generate());
    }
    byte[] signed =
        request
            .build(new JcaContentSignerBuilder("SHA256withECDSA").build(keys.getPrivate()))
            .getEncoded();
    X509Certificate shown = site.invite("x" + site.folder().all().size()).certificate();
    assertDenied(DenyReason.BAD_REQUEST, () -> site.bridge().certify(shown, signed));
  }

  @Test
  void deniesRequestsForMoreRights() throws Exception {
    ExtensionsGenerator none = new ExtensionsGenerator();
    ExtensionsGenerator authority = new ExtensionsGenerator();
    authority.addExtension(Extension.basicConstraints, true, new BasicConstraints(true));
    ExtensionsGenerator bridge = new ExtensionsGenerator();
    bridge.addExtension(
        Extension.extendedKeyUsage, false, new ExtendedKeyUsage(KeyPurposeId.id_kp_serverAuth));
    assertRefused(new X500Name(""), authority);
    assertRefused(new X500Name(""), bridge);
    assertRefused(new X500Name("CN=other"), none);

    X509Certificate shown = site.invite("broker").certificate();
    assertDenied(DenyReason.BAD_REQUEST, () -> site.bridge().certify(shown, new byte[300]));
    byte[] altered = CertificateRequest.make(CertificateAuthority.newKeys(), "");
    altered[altered.length - 1]++;
    assertDenied(DenyReason.BAD_REQUEST, () -> site.bridge().certify(shown, altered));
  }

  @Test
  void onlyOneShortWordAfterARequestGetsIntoTheList() throws Exception {
    X509Certificate shown = site.invite("broker").certificate();
    KeyPair keys = CertificateAuthority.newKeys();
    InvitedBroker before = site.folder().all().getFirst();
    for (String tail :
        List.of(
            " own\nservices=",
            " own\n",
            " own\r",
            " own\\",
            " own\0",
            " a=b",
            " own old",
            "  own",
            "own",
            "token own",
            " " + "a".repeat(17))) {
      byte[] request = CertificateRequest.make(keys, tail);
      assertDenied(DenyReason.BAD_REQUEST, () -> site.bridge().certify(shown, request));
    }
    assertThat(site.folder().all()).containsExactly(before);

    site.bridge().certify(shown, CertificateRequest.make(keys, " later"));
    assertThat(site.folder().all().getFirst().optionsReport()).isEqualTo("old");
  }

  // ---- clocks

  @Test
  void allowsClocksToDifferByMinutes() throws Exception {
    Invitation invitation = site.invite("broker");
    for (int minutes : new int[] {-5, 5}) {
      BrokerMembership.open(null, invitation, site.now.plus(Duration.ofMinutes(minutes)));
    }
    assertThatThrownBy(() -> BrokerMembership.open(null, invitation, site.now.minus(HOUR)))
        .hasMessageContaining("is not valid before 2029-12-31T23:30:00Z by this host's clock");
    assertThatThrownBy(
            () -> BrokerMembership.open(null, invitation, site.now.plus(HOUR).plusSeconds(1)))
        .hasMessageContaining("expired at 2030-01-01T01:00:00Z by this host's clock");
  }

  // ---- the files of a broker

  private BrokerMembership restart(@Nullable Invitation invitation) throws PkiException {
    return BrokerMembership.open(directory, invitation, site.now);
  }

  /// Dropping the object has the same effect as `kill -9` at that step.
  @Test
  void continuesAfterACrashAtEachStep() throws Exception {
    Invitation invitation = site.invite("broker");
    restart(invitation); // before the key is kept
    restart(invitation).keep(); // before the request
    site.ask(restart(invitation)); // before the answer
    BrokerMembership broker = restart(invitation);
    site.renew(broker);
    assertThat(certificateOf(restart(invitation), site.now))
        .isEqualTo(certificateOf(broker, site.now));

    site.pass(DAY.multipliedBy(4));
    site.ask(restart(null)); // a renewal, before its answer
    BrokerMembership renewed = restart(null);
    site.renew(renewed);
    assertThat(certificateOf(restart(invitation), site.now))
        .isEqualTo(certificateOf(renewed, site.now));
    assertThat(site.bridge().admit(certificateOf(renewed, site.now)).name()).isEqualTo("broker");
  }

  @Test
  void aNewInvitationReplacesTheOldIdentity() throws Exception {
    BrokerMembership old = restart(site.invite("broker"));
    site.renew(old);
    BrokerMembership other = restart(site.invite("other"));
    other.keep();
    site.renew(other);
    assertThat(site.bridge().admit(certificateOf(restart(null), site.now)).name())
        .isEqualTo("other");
  }

  @Test
  void needsAnInvitationFirst() throws Exception {
    assertThatThrownBy(() -> restart(null))
        .hasMessage("has no identity of a broker yet: add --invite");
    restart(site.invite("broker")).keep();
    Files.writeString(directory.resolve("broker"), "origin=1");
    assertThatThrownBy(() -> restart(null)).hasMessageStartingWith("has a damaged file `broker`");
  }
}
