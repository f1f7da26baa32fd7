package org.beaconrelay.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.beaconrelay.testing.Needs;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Today's code works beside the release in `.ci/releases`. A mixture names the roles of that.
@Needs({"git", "openssl", "python3", "vault"})
@Timeout(value = 15, unit = TimeUnit.MINUTES)
final class WithLastReleaseIT {
  /// Each role has each version once.
  @Test
  void worksInTwoMixturesAndTakesOverInBothDirections() throws Exception {
    check("bridge", "relay+broker", "take-over");
  }

  @Test
  @Tag("system")
  void worksInTheOtherMixturesAndForAListenerWithoutAName() throws Exception {
    check("relay", "broker", "relay+bridge", "bridge+broker", "names");
  }

  private static void check(String... checks) throws Exception {
    String[] command =
        Stream.concat(Stream.of("perf/compatibility"), Stream.of(checks)).toArray(String[]::new);
    Run run = Run.of(Release.PROJECT, command);
    assertThat(run.exitCode()).as(run.output()).isZero();
    assertThat(checks).allMatch(check -> run.output().contains(check + " works with"));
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
