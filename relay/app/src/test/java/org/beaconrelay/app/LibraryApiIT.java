package org.beaconrelay.app;

import static org.assertj.core.api.Assertions.assertThat;

import japicmp.cmp.JApiCmpArchive;
import japicmp.cmp.JarArchiveComparator;
import japicmp.cmp.JarArchiveComparatorOptions;
import japicmp.model.JApiClass;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.beaconrelay.testing.Needs;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Programs that were written for the first release of the Java library still compile and run.
@Needs("git")
final class LibraryApiIT {
  private static final Path CI = Path.of("../../.ci").toAbsolutePath();

  @TempDir private Path folder;

  /// Builds the library of the first release, and returns its jar.
  private Path firstRelease() throws Exception {
    String commit =
        Files.readAllLines(CI.resolve("releases")).stream()
            .filter(line -> !line.startsWith("#"))
            .map(line -> line.split(" ", 2)[0])
            .findFirst()
            .orElseThrow();
    String build = CI.resolve("build-release").toString();
    Programs.run(folder, build, commit, "first", "relay/protocol", "relay/client");
    return folder.resolve("first/relay/app/target/beacon.jar");
  }

  @Test
  void takesNothingAway() throws Exception {
    JarArchiveComparatorOptions options = new JarArchiveComparatorOptions();
    options.getIgnoreMissingClasses().setIgnoreAllMissingClasses(true); // annotations
    List<JApiCmpArchive> now =
        LibraryJars.find().stream().map(jar -> new JApiCmpArchive(jar.toFile(), "now")).toList();

    List<JApiClass> classes =
        new JarArchiveComparator(options)
            .compare(List.of(new JApiCmpArchive(firstRelease().toFile(), "first")), now);

    assertThat(classes).hasSizeGreaterThan(10);
    assertThat(classes.stream().filter(type -> !type.isBinaryCompatible()))
        .as("binary compatible")
        .isEmpty();
    assertThat(classes.stream().filter(type -> !type.isSourceCompatible()))
        .as("source compatible")
        .isEmpty();
  }
}
