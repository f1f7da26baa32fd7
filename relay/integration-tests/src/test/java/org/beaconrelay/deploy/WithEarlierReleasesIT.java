package org.beaconrelay.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.beaconrelay.testing.Needs;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Today's code works with each release of `.ci/releases`, and opens what that has stored.
@Needs({"git", "openssl", "python3", "vault"})
@Tag("long")
final class WithEarlierReleasesIT {
  /// Each takes a minute or two, so only the long run has those before the last.
  static List<String> commits() throws IOException {
    List<String> all = allCommits();
    return Boolean.getBoolean("beacon.all.releases") ? all : List.of(all.getLast());
  }

  private static List<String> allCommits() throws IOException {
    return Files.readAllLines(Release.PROJECT.resolve(".ci/releases")).stream()
        .filter(line -> !line.isBlank() && !line.startsWith("#"))
        .map(line -> line.split(" ", 2)[0])
        .toList();
  }

  @ParameterizedTest
  @MethodSource("commits")
  @Timeout(value = 10, unit = TimeUnit.MINUTES)
  void worksWith(String commit) throws Exception {
    Run run = Run.of(Release.PROJECT, "perf/compatibility", commit);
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
