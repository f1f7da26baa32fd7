package org.beaconrelay.app.curves;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.beaconrelay.app.fixtures.BeaconProcess;
import org.beaconrelay.app.fixtures.FirstAnswer;
import org.beaconrelay.app.fixtures.Programs;
import org.beaconrelay.app.fixtures.ProjectFiles;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Real processes with and without the library.
final class NativeCurvesIT {
  /// The JDK loads it for any computation on a curve.
  private static final String JAVA_CURVES = "sun.security.ec.ECOperations";

  @TempDir private Path folder;

  private String createCertificates(String... javaOptions) throws Exception {
    List<String> command = BeaconProcess.program("pki");
    command.addAll(command.indexOf("-jar"), List.of(javaOptions));
    command.addAll(command.indexOf("-jar"), List.of("-Xlog:class+load:file=classes"));
    command.add("pki");
    return Programs.run(folder, command.toArray(String[]::new));
  }

  @Test
  void javaComputesNoCurveAndWritesNoLibrary() throws Exception {
    assertThat(createCertificates("-Djava.io.tmpdir=/proc")).doesNotContain("AWS-LC");
    assertThat(Files.readString(folder.resolve("classes")).contains(JAVA_CURVES)).isFalse();
  }

  @Test
  void norForAnEnrolmentAndATunnel() throws Exception {
    FirstAnswer answer = FirstAnswer.logging("class+load", folder);
    List<String> logs = List.of(answer.relayLog(), answer.bridgeLog(), answer.brokerLog());
    assertThat(logs.stream().filter(log -> log.contains("NativeSignature")).count()).isEqualTo(3);
    assertThat(logs.stream().filter(log -> log.contains(JAVA_CURVES)).count()).isZero();
  }

  @Test
  void withoutTheLibraryItSaysSoAndWorks() throws Exception {
    assertThat(createCertificates("-Djava.library.path=" + folder))
        .containsOnlyOnce("AWS-LC cannot be loaded")
        .contains("java.library.path");
    assertThat(Files.readString(folder.resolve("classes")).contains(JAVA_CURVES)).isTrue();
  }

  /// A bridge loads the library on another thread.
  @Test
  void soDoesABridgeWhoseLibraryIsDamaged() throws Exception {
    Files.writeString(folder.resolve("libamazonCorrettoCryptoProvider.so"), "no library");
    Path others = ProjectFiles.root().resolve("relay/app/target/native");
    try (BeaconProcess bridge =
        BeaconProcess.start(
            List.of("env", "_JAVA_OPTIONS=-Djava.library.path=" + folder + ":" + others),
            folder,
            List.of(
                "bridge",
                "--relay=127.0.0.1:1",
                "--service=127.0.0.1:1",
                "--identity=" + folder.resolve("bridge")))) {
      bridge.awaitErr("AWS-LC cannot be loaded");
      bridge.awaitErr("relay 127.0.0.1:1");
      assertThat(bridge.err()).containsOnlyOnce("AWS-LC").doesNotContain("Exception");
    }
  }
}
