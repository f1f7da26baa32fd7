package org.beaconrelay.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.TimeUnit;
import org.beaconrelay.testing.Needs;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Today's code works with the release in `.ci/releases`, and opens what that has stored.
@Needs({"git", "openssl", "python3", "vault"})
final class WithEarlierReleasesIT {
  @Test
  @Timeout(value = 10, unit = TimeUnit.MINUTES)
  void worksInEachRole() throws Exception {
    Run run = Run.of(Release.PROJECT, "perf/compatibility");
    assertThat(run.exitCode()).as(run.output()).isZero();
    assertThat(run.output()).contains("| relay, bridge, broker, load generator");
  }

  @Test
  void namesMissingProgramsBeforeItBuilds() throws Exception {
    String python =
        Run.of(Release.PROJECT, "python3", "-c", "import sys; print(sys.executable)").output();
    Run run =
        Run.of(Release.PROJECT, "env", "PATH=/nonexistent", python.strip(), "perf/compatibility");
    assertThat(run.exitCode()).as(run.output()).isEqualTo(2);
    assertThat(run.output()).contains("cannot find git, openssl, vault");
  }
}
