package org.beaconrelay.app.version;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class ProgramHashTest {
  private static final List<String> CODE =
      List.of(
          "bin/beacon",
          "lib/beacon.jar",
          "lib/beacon.jsa",
          "lib/jvm.options",
          "lib/lib/beacon-server.jar",
          "lib/native/libnetty.so",
          "runtime/lib/modules",
          "tools/beacon-perf.jar");

  @TempDir private Path root;

  @BeforeEach
  void unpack() throws IOException {
    for (String name : CODE) {
      write(name, name);
    }
  }

  private Path write(String name, String content) throws IOException {
    Path file = root.resolve(name);
    Files.createDirectories(file.getParent());
    return Files.writeString(file, content);
  }

  private StartedJar start() {
    return new StartedJar(root.resolve("lib/beacon.jar"), root.resolve("runtime"));
  }

  private String bySha256sum(String parts) throws Exception {
    String script =
        "find -L $0 -type f -print0 | LC_ALL=C sort -z | xargs -0 sha256sum | sha256sum";
    Process shell = new ProcessBuilder("sh", "-c", script, parts).directory(root.toFile()).start();
    String output = new String(shell.getInputStream().readAllBytes(), UTF_8);
    assertThat(shell.waitFor()).isZero();
    return output.substring(0, 64);
  }

  @Test
  void changesWithEachFileOfCodeAndWithNoOther() throws IOException {
    Set<String> hashes = new HashSet<>(Set.of(start().sha256()));
    for (String name : CODE) {
      write(name, "changed");
      assertThat(hashes.add(start().sha256())).as(name).isTrue();
    }
    write("lib/lib/added.jar", "");
    assertThat(hashes.add(start().sha256())).isTrue();
    write("bridge-identity/key", "");
    assertThat(hashes).contains(start().sha256());
  }

  @Test
  void equalsThatOfStandardTools() throws Exception {
    for (String name : List.of("lib/lib-x", "lib/lib.x", "lib/Z", "lib/a b", "lib/a\nb\\c")) {
      write(name, name);
    }
    Files.createSymbolicLink(root.resolve("lib/linked"), write("elsewhere/x.jar", "x").getParent());
    Files.createSymbolicLink(root.resolve("lib/dangling"), root.resolve("nowhere"));
    assertThat(start().sha256()).isEqualTo(bySha256sum("bin lib runtime tools"));
  }

  @Test
  void leavesOutARuntimeThatDoesNotRun() throws Exception {
    Path hostJava = Files.createDirectory(root.resolve("host"));
    assertThat(ProgramHash.of(root.resolve("lib/beacon.jar"), hostJava))
        .isEqualTo(bySha256sum("bin lib tools"));
  }

  @Test
  void coversTheLibrariesOfACheckout() throws Exception {
    Path jar = write("beacon.jar", "");
    write("native/libnetty.so", "");
    assertThat(ProgramHash.of(jar, root)).isEqualTo(bySha256sum("beacon.jar lib native"));
  }

  @Test
  void aProcessNeverHasTheHashOfALaterPackage() throws IOException {
    StartedJar asked = start();
    StartedJar notAsked = start();
    String hash = asked.sha256();
    Files.move(
        write("next.jar", "next"),
        root.resolve("lib/beacon.jar"),
        StandardCopyOption.REPLACE_EXISTING);
    assertThat(asked.sha256()).isEqualTo(hash);
    assertThat(notAsked.sha256()).startsWith("unknown (the package was replaced");
  }

  @Test
  void saysWhyThereIsNone() throws IOException {
    assertThat(new StartedJar(root, root).sha256()).isEqualTo("unpackaged");
    Files.createSymbolicLink(root.resolve("lib/loop"), root.resolve("lib"));
    assertThat(start().sha256()).startsWith("unknown (cannot read the package: ");
  }
}
