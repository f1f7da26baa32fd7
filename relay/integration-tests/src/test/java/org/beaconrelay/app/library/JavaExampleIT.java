package org.beaconrelay.app.library;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.stream.Collectors;
import org.beaconrelay.app.fixtures.EndpointFiles;
import org.beaconrelay.app.fixtures.LibraryJars;
import org.beaconrelay.app.fixtures.Programs;
import org.beaconrelay.app.fixtures.RelayJar;
import org.beaconrelay.testing.MarkdownPage;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The program of docs/java-library.md, as it is printed there, with the library alone.
@Tag("slow")
final class JavaExampleIT {
  private static final String JAVA =
      Path.of(System.getProperty("java.home"), "bin/java").toString();

  @TempDir private Path folder;

  private String run(String role, RelayJar relay) throws Exception {
    return Programs.run(
        folder,
        JAVA,
        "-classpath",
        LibraryJars.find().stream().map(Path::toString).collect(Collectors.joining(":")),
        "Hello.java",
        role,
        "127.0.0.1",
        String.valueOf(relay.address().getPort()),
        relay.readyLine().certificateSha256());
  }

  @Test
  void connectsTwoPrograms() throws Exception {
    EndpointFiles.make(folder);
    for (String role : List.of("bridge", "broker")) {
      Programs.run(
          folder,
          "sh",
          "-c",
          "openssl pkcs12 -export -name own -in $1.pem -inkey $1.key -certfile ca.pem"
              + " -passout pass:changeit -out $1.p12",
          "sh",
          role);
    }
    Files.writeString(
        folder.resolve("Hello.java"),
        MarkdownPage.of("docs/java-library.md").code("java").getFirst());
    try (RelayJar relay = RelayJar.readyWithTls(folder)) {
      FutureTask<String> bridge = new FutureTask<>(() -> run("bridge", relay));
      Thread.ofPlatform().start(bridge);
      assertThat(run("broker", relay)).isEqualTo("hello\n");
      assertThat(bridge.get()).isEmpty();
    }
  }
}
