package org.beaconrelay.app.admin;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.beaconrelay.app.fixtures.Processes;
import org.beaconrelay.app.fixtures.Programs;
import org.beaconrelay.app.fixtures.ProjectFiles;
import org.beaconrelay.testing.StablePorts;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// An upgrade removes the jars of a process that runs on.
@Tag("slow")
final class ReplacedPackageIT {
  @TempDir private Path folder;
  private final String admin = "127.0.0.1:" + StablePorts.next();

  private String get(String path) throws IOException {
    try (InputStream page = URI.create("http://" + admin + path).toURL().openStream()) {
      return new String(page.readAllBytes(), UTF_8);
    }
  }

  @Test
  void aRelayShowsEachPageWithoutItsJars() throws Exception {
    Path built = ProjectFiles.root().resolve("relay/app/target");
    Files.createDirectory(folder.resolve("old"));
    Programs.run(folder, "cp", "-r", built + "/beacon.jar", built + "/lib", "old");
    List<String> fromCopy =
        List.of("bash", "-c", "exec \"${@/*\\/beacon.jar/$0}\"", folder + "/old/beacon.jar");
    try (Processes processes = new Processes(folder)) {
      processes
          .command("relay", "--listen=127.0.0.1:0", "--admin", admin)
          .launchedBy(fromCopy)
          .startReady();
      get("/livez");
      Programs.run(folder, "rm", "-r", "old");

      assertThat(get("/")).contains("uPlot");
      for (String path : List.of("/metrics", "/status", "/status.txt", "/traffic", "/explain")) {
        assertThat(get(path)).as(path).isNotEmpty();
      }
    }
  }
}
