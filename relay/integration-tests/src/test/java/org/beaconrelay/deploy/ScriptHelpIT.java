package org.beaconrelay.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import org.beaconrelay.testing.Needs;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Each script that a person runs answers `--help` with its usage, and does nothing else.
///
/// A script that ignores the option could build, install or delete something. So it runs in a copy
/// of the project, as an unknown user, without a network, and with only a few programs in its PATH.
@Needs(
    value = {"git", "python3", "setpriv", "unshare"},
    root = true)
final class ScriptHelpIT {
  /// Maven, `perf/compare`, a kernel or a test passes their arguments.
  private static final Pattern RUN_BY_PROGRAMS =
      Pattern.compile("(\\.mvn|perf/peers|relay/testing)/.*|.*/init");

  /// Their help comes from the Java program that they start.
  private static final List<String> LAUNCHERS =
      List.of("beacon", "deploy/archive/beacon", "perf/compare", "perf/load", "perf/plan");

  private static final String LIST = "git ls-files --cached --others --exclude-standard";

  /// The user owns the copy, so a script that writes there leaves a trace.
  private static final String COPY =
      """
      mkdir bin project
      for program in bash cat dirname readlink sed; do cp "$(command -v $program)" bin; done
      cp /usr/bin/python3 bin
      (cd "$0" && %s -- ':!*.java' | tar --create --ignore-failed-read --files-from=-) |
        tar --extract --directory=project
      chown -R 47110 .
      """
          .formatted(LIST);

  /// All processes of the script end with the first one of its PID namespace.
  private static final String HELP =
      """
      touch stamp
      timeout --signal=KILL 60 unshare --net --ipc --pid --fork --kill-child \\
        setpriv --reuid=47110 --regid=47110 --clear-groups --no-new-privs \\
        env -i -C project PATH="$PWD/bin" PYTHONDONTWRITEBYTECODE=1 "./$0" --help </dev/null 2>errors
      status=$?
      sed 's/^/standard error: /' errors
      find project -newer stamp -printf 'changed: %p\\n'
      exit $status
      """;

  @TempDir private static Path folder;

  @BeforeAll
  static void copyProject() throws Exception {
    Run copy = Run.of(folder, "bash", "-ec", COPY, Release.PROJECT.toAbsolutePath().toString());
    assertThat(copy.exitCode()).as(copy.output()).isZero();
  }

  static List<String> scripts() throws Exception {
    List<String> scripts =
        Run.of(Release.PROJECT, "sh", "-c", LIST)
            .output()
            .lines()
            .filter(name -> isScript(Release.PROJECT.resolve(name)))
            .filter(name -> !RUN_BY_PROGRAMS.matcher(name).matches() && !LAUNCHERS.contains(name))
            .toList();
    assertThat(scripts).contains("deploy/build", "perf/tools/startup.py");
    return scripts;
  }

  private static boolean isScript(Path file) {
    return Files.isRegularFile(file, LinkOption.NOFOLLOW_LINKS) && Files.isExecutable(file);
  }

  @ParameterizedTest
  @MethodSource("scripts")
  void printsOnlyItsUsage(String script) throws Exception {
    Run help = Run.of(folder, "sh", "-c", HELP, script);

    assertThat(help.exitCode()).as(help.output()).isZero();
    assertThat(help.output()).isNotBlank().doesNotContain("standard error: ", "changed: project");
    if (!help.output().startsWith("usage: ")) { // argparse generates its text
      assertThat(withoutCommentSigns(script)).contains(help.output());
    }
  }

  private static String withoutCommentSigns(String script) throws IOException {
    return Files.readString(Release.PROJECT.resolve(script)).replaceAll("(?m)^# ?", "");
  }
}
