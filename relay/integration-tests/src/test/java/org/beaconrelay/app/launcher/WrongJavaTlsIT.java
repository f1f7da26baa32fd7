package org.beaconrelay.app.launcher;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import org.beaconrelay.app.fixtures.BeaconProcess;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A platform can give all Java programs a setting with which the JDK's TLS does not load.
final class WrongJavaTlsIT {
  @ParameterizedTest
  @ValueSource(strings = {"jdk.tls.namedGroups", "jdk.tls.client.protocols"})
  void aBridgeNamesTheCauseAndStaysUp(String property, @TempDir Path folder) throws Exception {
    try (BeaconProcess bridge =
        BeaconProcess.start(
            List.of("env", "_JAVA_OPTIONS=-D" + property + "=wrong"),
            folder,
            List.of(
                "bridge",
                "--relay=127.0.0.1:1",
                "--service=127.0.0.1:1",
                "--identity=" + folder.resolve("bridge")))) {
      bridge.awaitErr("relay 127.0.0.1:1");
      bridge.awaitErr("Java cannot load TLS");
      assertThat(bridge.err())
          .containsPattern("Java cannot load TLS.*wrong")
          .doesNotContain("beacon-prepare", "Preload");
    }
  }
}
