package org.beaconrelay.app.launcher;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.beaconrelay.app.fixtures.ProjectFiles;
import org.junit.jupiter.api.Test;

/// The script that finds a JDK for `beacon` and the other programs of a checkout.
final class FindJavaTest {
  /// Services and containers often have no HOME.
  @Test
  void needsNoHomeFolder() throws Exception {
    Path script = ProjectFiles.root().resolve("native-config/find-java");
    ProcessBuilder builder =
        new ProcessBuilder("bash", "-euc", ". \"$0\"; echo \"$JAVA\"", script.toString())
            .redirectErrorStream(true);
    builder.environment().remove("HOME");
    builder.environment().put("JAVA_HOME", System.getProperty("java.home"));
    Process process = builder.start();
    assertThat(new String(process.getInputStream().readAllBytes(), UTF_8))
        .isEqualTo(Path.of(System.getProperty("java.home"), "bin", "java") + "\n");
    assertThat(process.waitFor()).isZero();
  }
}
