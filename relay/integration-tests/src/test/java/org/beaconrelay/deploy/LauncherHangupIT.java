package org.beaconrelay.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import org.beaconrelay.testing.Needs;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Each launcher keeps SIGHUP from a service until Beacon can receive it, and from nothing else.
final class LauncherHangupIT {
  private static final String NOT_NOHUP = "-Dbeacon.launcherIgnoresHangup=true";
  private static final int ENDED_BY_SIGHUP = 128 + 1;

  /// Copies the launcher into a checkout that needs no build.
  private static final String CHECKOUT =
      """
      cd bin
      mkdir -p native-config relay/app/src/main relay/app/target/lib
      cp "$0"/beacon .
      cp "$0"/native-config/find-java "$0"/native-config/build native-config
      touch pom.xml relay/app/pom.xml
      touch relay/app/target/beacon.jar
      touch relay/app/target/beacon.jsa relay/app/target/relay.jsa
      """;

  @TempDir private Path folder;

  /// It gets SIGHUP as soon as it runs.
  @BeforeEach
  void writeJava() throws Exception {
    Path java = Files.createDirectories(folder.resolve("runtime/bin")).resolve("java");
    Files.writeString(java, "#!/bin/sh\n[ $1 = -fullversion ] || kill -HUP $$\necho \"$@\"\n");
    Files.setPosixFilePermissions(java, PosixFilePermissions.fromString("rwx------"));
    Files.writeString(folder.resolve("runtime/release"), "JAVA_VERSION=\"25\"\n");
    Files.createDirectory(folder.resolve("bin"));
  }

  private Run launch(String action, String command) throws Exception {
    String home = "JAVA_HOME=" + folder.resolve("runtime");
    return Run.of(folder, "env", "--" + action + "-signal=HUP", home, "bin/beacon", command, "-x");
  }

  /// @param script writes `bin/beacon`, and has the checkout in `$0`
  private void make(String script) throws Exception {
    Run made = Run.of(folder, "sh", "-ec", script, Release.PROJECT.toString());
    assertThat(made.exitCode()).as(made.output()).isZero();
  }

  private void assertProtectsOnlyServices(String script) throws Exception {
    make(script);
    for (String role : List.of("relay", "bridge", "broker")) {
      assertThat(launch("default", role).output()).contains(NOT_NOHUP).endsWith(role + " -x\n");
      assertThat(launch("ignore", role).output())
          .as("under nohup")
          .doesNotContain(NOT_NOHUP)
          .endsWith(role + " -x\n");
    }
    for (String command : List.of("top", "prove")) {
      assertThat(launch("default", command).exitCode()).isEqualTo(ENDED_BY_SIGHUP);
    }
  }

  @Test
  void ofTheCheckout() throws Exception {
    assertProtectsOnlyServices(CHECKOUT);
  }

  /// @return Java's output, if it starts
  private String afterBuildInATerminal(String build) throws Exception {
    Files.writeString(
        folder.resolve("bin/native-config/build"), "build_if_changed() { %s; }".formatted(build));
    String inTerminal = "script -qc 'exec bin/beacon relay >&3' /dev/null 3>&1 >/dev/null | cat";
    String home = "JAVA_HOME=" + folder.resolve("runtime");
    return Run.of(
            folder, "env", "--default-signal=HUP", "SHELL=/bin/sh", home, "sh", "-c", inTerminal)
        .output();
  }

  @Test
  @Needs("script")
  void duringABuildOnlyAClosingTerminalEndsTheStart() throws Exception {
    make(CHECKOUT);
    assertThat(afterBuildInATerminal("kill -HUP $$")).endsWith(" relay\n");
    assertThat(
            afterBuildInATerminal(
                "kill -KILL $PPID; while true </dev/tty; do sleep 0.1; done; sleep 0.1"))
        .doesNotContain("-jar");
  }

  @Test
  void ofThePackages() throws Exception {
    assertProtectsOnlyServices("cp \"$0\"/deploy/archive/beacon bin");
  }

  @Test
  @Needs("gcc")
  void ofTheImage() throws Exception {
    assertProtectsOnlyServices(
        "sed s,/usr/lib/beacon,., \"$0\"/deploy/image/beacon.c | gcc -Wall -Werror -o bin/beacon"
            + " -xc -");
  }
}
