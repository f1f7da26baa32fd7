package org.beaconrelay.app.library;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.lang.module.ModuleFinder;
import java.nio.file.DirectoryStream;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import org.beaconrelay.app.fixtures.LibraryJars;
import org.beaconrelay.app.fixtures.Programs;
import org.beaconrelay.testing.MarkdownPage;
import org.beaconrelay.testing.Needs;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The files of the Java library besides its classes.
final class LibraryJarsIT {
  @TempDir private Path folder;

  /// Programs require these names.
  @Test
  void renamedJarsKeepTheirModuleNames() throws IOException {
    for (Path jar : LibraryJars.find()) {
      Files.copy(jar, folder.resolve("renamed-" + jar.getFileName()));
    }
    ModuleFinder finder = ModuleFinder.of(folder);

    assertThat(finder.findAll().stream().map(found -> found.descriptor().name()))
        .containsExactlyInAnyOrder("beacon.client", "beacon.protocol");
  }

  /// It builds a copy, because other tests use the jars of this build.
  @Test
  @Needs({"git", "mvn"})
  @Tag("system")
  void commandOfTheManualMakesSourcesAndJavadoc() throws Exception {
    String copy =
        """
        cd "$0"
        git ls-files -z '*pom.xml' .mvn native-config relay/client relay/protocol |
          xargs --null cp --parents --target-directory "$OLDPWD"
        """;
    Programs.run(folder, "bash", "-ec", copy, Path.of("../..").toRealPath().toString());
    String install = MarkdownPage.of("docs/java-library.md").code("sh").getFirst().strip();
    Programs.run(folder, "sh", "-c", install + " -Dmaven.install.skip");

    assertThat(read("client", "sources", "RelayLink.java")).contains("class RelayLink");
    assertThat(read("protocol", "sources", "Announce.java")).contains("record Announce");
    // The javadoc of an older JDK would leave out comments in Markdown.
    assertThat(read("client", "javadoc", "RelayLink.html")).contains("connection to a relay");
    assertThat(read("protocol", "javadoc", "package-summary.html")).contains("wire format");
  }

  private String read(String name, String classifier, String file) throws IOException {
    Path target = folder.resolve("relay/" + name + "/target");
    try (DirectoryStream<Path> jars = Files.newDirectoryStream(target, "*-" + classifier + ".jar");
        FileSystem jar = FileSystems.newFileSystem(jars.iterator().next())) {
      return Files.readString(jar.getPath("org/beaconrelay", name, file));
    }
  }
}
