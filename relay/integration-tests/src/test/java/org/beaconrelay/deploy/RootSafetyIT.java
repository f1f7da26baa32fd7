package org.beaconrelay.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import org.beaconrelay.testing.Needs;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Root runs no installed file that another user can change, and writes nothing in the directory of
/// a service. The scripts of the packages run in a chroot, without systemd.
@Needs(
    value = {"dpkg-deb", "python3", "unzip"},
    root = true)
final class RootSafetyIT {
  private static Release release;

  @TempDir private Path folder;

  @BeforeAll
  @Timeout(Release.TIMEOUT_S)
  static void make() throws IOException, InterruptedException {
    release = Release.make();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "installs-for-root",
        "installs-for-all-to-read-but-no-keys",
        "runs-only-installed-files",
        "upgrade-repairs-modes",
        "debian-package-reuses-no-foreign-folder",
        "upgrade-leaves-a-version-alone-that-is-too-old",
        "launcher-uses-no-foreign-cache",
        "stop-follows-no-link"
      })
  void holds(String name) throws Exception {
    String script = Path.of("src/test/resources/root-safety").toAbsolutePath().toString();
    Run run = Run.of(folder, script, release.tree().toString(), name);
    assertThat(run.exitCode()).as("%s: %s", name, run.output()).isZero();
  }
}
