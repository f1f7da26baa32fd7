package org.beaconrelay.app;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A command that creates keys, and signs and verifies certificates.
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
  void withoutTheLibraryItSaysSoAndWorks() throws Exception {
    assertThat(createCertificates("-Djava.library.path=" + folder))
        .containsOnlyOnce("AWS-LC cannot be loaded")
        .contains("java.library.path");
    assertThat(Files.readString(folder.resolve("classes")).contains(JAVA_CURVES)).isTrue();
  }
}
