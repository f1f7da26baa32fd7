package org.beaconrelay.endpoint.enrol;

import static org.assertj.core.api.Assertions.as;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.InstanceOfAssertFactories.STRING;
import static org.beaconrelay.endpoint.enrol.Enrolments.assertDenied;
import static org.beaconrelay.endpoint.enrol.Enrolments.certificateOf;

import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.beaconrelay.endpoint.tunnel.DenyReason;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/// What holds only for an identity in a directory.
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
