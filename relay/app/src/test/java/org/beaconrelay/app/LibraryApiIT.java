package org.beaconrelay.app;

import static org.assertj.core.api.Assertions.assertThat;

import japicmp.cmp.JApiCmpArchive;
import japicmp.cmp.JarArchiveComparator;
import japicmp.cmp.JarArchiveComparatorOptions;
import japicmp.model.JApiClass;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.jar.JarOutputStream;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import javax.tools.ToolProvider;
import org.beaconrelay.testing.Needs;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Programs that were written for the first release of the Java library still compile and run.
@Needs("git")
final class LibraryApiIT {
  private static final String FIRST_RELEASE = "aa1252a4d158470a505fee6c0a38d82c25db2c21";

  @TempDir private Path folder;

  /// Compiles the sources of the first release.
  private Path firstRelease() throws Exception {
    Path sources = Files.createDirectory(folder.resolve("sources"));
    Process git =
        new ProcessBuilder(
                "sh",
                "-c",
                "git archive \"$1\" relay/client/src/main relay/protocol/src/main | tar -x -C"
                    + " \"$2\"",
                "sh",
                FIRST_RELEASE,
                sources.toString())
            .directory(new File("../.."))
            .redirectErrorStream(true)
            .start();
    git.getInputStream().readAllBytes();
    git.waitFor();
    List<String> arguments =
        new ArrayList<>(
            List.of(
                "-nowarn",
                "-proc:none",
                "-classpath",
                System.getProperty("java.class.path"),
                "-d",
                Files.createDirectory(folder.resolve("classes")).toString()));
    try (Stream<Path> files = Files.walk(sources)) {
      files.map(Path::toString).filter(file -> file.endsWith(".java")).forEach(arguments::add);
    }
    assertThat(arguments).as("the first release is in the history").hasSizeGreaterThan(6);
    assertThat(
            ToolProvider.getSystemJavaCompiler()
                .run(null, null, null, arguments.toArray(String[]::new)))
        .isZero();
    return jar(folder.resolve("classes"));
  }

  private Path jar(Path classes) throws IOException {
    Path jar = folder.resolve("first.jar");
    try (JarOutputStream out = new JarOutputStream(Files.newOutputStream(jar));
        Stream<Path> files = Files.walk(classes)) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        out.putNextEntry(new ZipEntry(classes.relativize(file).toString()));
        Files.copy(file, out);
        out.closeEntry();
      }
    }
    return jar;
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
