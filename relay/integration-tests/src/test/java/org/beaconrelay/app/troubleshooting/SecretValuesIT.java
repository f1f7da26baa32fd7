package org.beaconrelay.app.troubleshooting;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.beaconrelay.app.fixtures.Outcome;
import org.beaconrelay.identity.directory.BridgeFolder;
import org.beaconrelay.testing.Needs;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// No output has a part of a secret, whichever option gets it. The options come from the commands
/// themselves, so a new one is covered.
@Needs(value = "unshare", root = true)
final class SecretValuesIT {
  @TempDir private Path folder;

  @Test
  @Timeout(value = 11, unit = TimeUnit.MINUTES) // thousands of runs, also on a busy host
  void noCommandShowsAKeyATokenOrAnInvitation() throws Exception {
    assertThat(Outcome.of("pki", "--out=" + folder).exitCode()).isZero();
    BridgeFolder.openOrCreate(folder.resolve("empty"), InstantSource.system());
    Path identity = folder.resolve("identity");
    BridgeFolder.openOrCreate(identity, InstantSource.system())
        .setRelay(Map.of("relay", "relay:1"));
    Map<String, String> secrets =
        Map.of(
            "key", Files.readString(folder.resolve("bridge-ca.key")),
            "token", "hvs.Qm7xTf2LpW9cVr4KdZ8nYb3H",
            "invitation",
                Outcome.of("invite", "pods", "--reusable", "--identity=" + identity).out());
    for (Map.Entry<String, String> secret : secrets.entrySet()) {
      Files.writeString(folder.resolve(secret.getKey()), secret.getValue());
    }

    assertThat(sweep(List.copyOf(secrets.keySet())).lines())
        .allMatch(line -> line.matches("\\w+: \\d{4,} runs"))
        .hasSize(secrets.size());
  }

  /// Without a network and without DNS, so that no command reaches anything.
  private String sweep(List<String> files) throws Exception {
    List<String> command =
        new ArrayList<>(
            List.of(
                "unshare",
                "--net",
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC",
                "--add-opens=java.base/java.util=ALL-UNNAMED",
                "--enable-native-access=ALL-UNNAMED",
                "-Djdk.net.hosts.file=/dev/null",
                "-Duser.home=" + folder,
                "-cp",
                System.getProperty("java.class.path"),
                SecretSweep.class.getName()));
    command.addAll(files);
    Path report = folder.resolve("report");
    ProcessBuilder builder =
        new ProcessBuilder(command)
            .directory(folder.toFile())
            .redirectErrorStream(true)
            .redirectOutput(report.toFile());
    builder.environment().clear();
    Process sweep = builder.start();
    try {
      assertThat(sweep.waitFor(10, TimeUnit.MINUTES)).as("it has ended").isTrue();
    } finally {
      sweep.destroyForcibly();
    }
    return Files.readString(report);
  }
}
