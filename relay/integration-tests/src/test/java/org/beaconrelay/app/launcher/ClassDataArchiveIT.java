package org.beaconrelay.app.launcher;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import org.beaconrelay.app.fixtures.Programs;
import org.beaconrelay.app.fixtures.ProjectFiles;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The class-data archives that the launcher makes for the packaged program.
@Tag("system")
final class ClassDataArchiveIT {
  private static final Path CONFIG = Path.of("../../native-config").toAbsolutePath().normalize();
  private static final Path JAR = ProjectFiles.root().resolve("relay/app/target/beacon.jar");

  @TempDir static Path folder;

  @BeforeAll
  static void makeArchive() throws IOException, InterruptedException {
    assertThat(JAR).as("the packaged program").exists();
    Programs.run(folder, CONFIG.resolve("archive-classes").toString());
  }

  @ParameterizedTest
  @ValueSource(strings = {"relay.jsa", "beacon.jsa"})
  void fitsTheProgram(String archive) throws IOException, InterruptedException {
    String said = Programs.run(folder, version(JAR.resolveSibling(archive), "-Xshare:on"));

    assertThat(said).startsWith("version ");
  }

  @Test
  void reportsABrokenArchiveOnStandardErrorOnly() throws IOException, InterruptedException {
    Path broken = folder.resolve("broken.jsa");
    Files.writeString(broken, "no archive");
    String[] version = version(broken, "-Xshare:auto");

    assertThat(Programs.run(folder, version)).contains("shared archive file");
    assertThat(Programs.run(folder, withoutErrors(version))).startsWith("version ");
  }

  /// The JVM verifies all of a signed jar before it loads a class from it, and cannot archive its
  /// classes.
  @Test
  void hasNoSignedJar() throws IOException {
    try (Stream<Path> jars = Files.list(JAR.resolveSibling("lib"))) {
      assertThat(jars.toList())
          .isNotEmpty()
          .allSatisfy(
              jar -> {
                try (ZipFile entries = new ZipFile(jar.toFile())) {
                  assertThat(entries.stream().map(ZipEntry::getName))
                      .noneMatch(name -> name.matches("META-INF/[^/]+\\.(SF|RSA|DSA|EC)"));
                }
              });
    }
  }

  private static String[] version(Path archive, String share) {
    return new String[] {
      Path.of(System.getProperty("java.home"), "bin", "java").toString(),
      "@" + CONFIG.resolve("jvm.options"),
      "-XX:SharedArchiveFile=" + archive,
      share,
      "-jar",
      JAR.toString(),
      "version"
    };
  }

  private static String[] withoutErrors(String... command) {
    return Stream.concat(Stream.of("sh", "-c", "exec \"$@\" 2>/dev/null", "sh"), Stream.of(command))
        .toArray(String[]::new);
  }
}
