package org.beaconrelay.identity.directory;

import static org.assertj.core.api.Assertions.as;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.InstanceOfAssertFactories.STRING;
import static org.beaconrelay.identity.Enrolments.assertDenied;
import static org.beaconrelay.identity.Enrolments.certificateOf;

import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.beaconrelay.identity.BridgeIdentity;
import org.beaconrelay.identity.Enrolments;
import org.beaconrelay.identity.InvitedBrokers;
import org.beaconrelay.identity.invitation.BrokerMembership;
import org.beaconrelay.machines.tunnel.DenyReason;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/// The rules that hold only for an identity in a directory.
final class BridgeFolderTest {
  @RegisterExtension private final Enrolments site = new Enrolments();
  @TempDir private Path directory;

  @Test
  void decidesAlsoWhileTheDirectoryCannotBeWritten() throws Exception {
    BrokerMembership one = site.enrol("one");
    BrokerMembership two = site.enrol("two");
    BrokerMembership revoked = site.enrol("revoked");
    site.folder().revoke("revoked");
    site.log.clear();
    site.setWritable(false);

    InvitedBrokers bridge = site.bridge();
    assertDenied(DenyReason.REVOKED, () -> bridge.admit(certificateOf(revoked, site.now)));
    assertThat(bridge.admit(certificateOf(one, site.now)).name()).isEqualTo("one");
    assertThat(bridge.admit(certificateOf(two, site.now)).name()).isEqualTo("two");
    assertThat(site.log)
        .singleElement(as(STRING))
        .startsWith("cannot write to the list of brokers: ");
    assertThatThrownBy(() -> site.ask(one))
        .hasMessageStartingWith("cannot write to the list of brokers: ");

    site.setWritable(true);
    site.pass(Duration.ofMinutes(1));
    bridge.admit(certificateOf(one, site.now));
    assertThat(site.log).last(as(STRING)).isEqualTo("the list of brokers can be written again");
    assertThat(site.folder().all().getFirst().seen()).isEqualTo(site.now);
  }

  @Test
  void noticesEachWayInWhichARecordEndsAccess() throws Exception {
    InvitedBrokers bridge = site.bridge();
    Path revoked = fileOf(site.enrol("revoked"));
    Path deleted = fileOf(site.enrol("deleted"));
    Path damaged = fileOf(site.enrol("damaged"));
    Set<Long> revisions = new HashSet<>(Set.of(bridge.revision()));

    site.another().revoke("revoked");
    assertThat(revisions.add(bridge.revision())).as("revoked").isTrue();
    Files.delete(revoked);
    assertThat(revisions.add(bridge.revision())).as("nobody loses access").isFalse();
    Files.delete(deleted);
    assertThat(revisions.add(bridge.revision())).as("deleted").isTrue();
    Files.writeString(damaged, "name");
    site.folder().refresh();
    assertThat(revisions.add(bridge.revision())).as("overwritten in place").isTrue();
  }

  @Test
  void noticesARecordThatCameAndWentSinceItLookedLast() throws Exception {
    InvitedBrokers bridge = site.bridge();
    long before = bridge.revision();
    Files.delete(fileOf(site.enrol("broker")));
    assertThat(bridge.revision()).isNotEqualTo(before);
  }

  private Path fileOf(BrokerMembership broker) {
    return site.directory()
        .resolve("brokers")
        .resolve(BridgeIdentity.idOf(certificateOf(broker, site.now)));
  }

  @Test
  void writesOnceAnHourThatABrokerWasSeen() throws Exception {
    X509Certificate broker = certificateOf(site.enrol("broker"), site.now);
    InvitedBrokers bridge = site.bridge();
    Set<Instant> written = new HashSet<>();
    for (int minute = 0; minute < 150; minute++) {
      bridge.admit(broker);
      written.add(site.folder().all().getFirst().seen());
      site.pass(Duration.ofMinutes(1));
    }
    assertThat(written).hasSize(3);
  }

  @Test
  void onlyTheOwnerCanReadTheFiles() throws Exception {
    Path own = directory.resolve("new");
    BrokerMembership.open(own, site.invite("broker"), site.now).keep();
    for (Path root : List.of(own, site.directory())) {
      try (Stream<Path> files = Files.walk(root)) {
        assertThat(files.filter(file -> !file.endsWith(".gitignore")))
            .isNotEmpty()
            .allSatisfy(
                file ->
                    assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
                        .endsWith("------"));
      }
    }
  }
}
