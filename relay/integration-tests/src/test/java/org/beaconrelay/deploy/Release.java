package org.beaconrelay.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.beaconrelay.app.fixtures.ProjectFiles;

/// The packages of this build, in `target/release`.
///
/// @param tree the files that all packages share, unpacked, for the architecture of this machine
record Release(Path tree) {
  static final Path PROJECT = ProjectFiles.root();

  /// For [#make], which can take five minutes while other tests use the same processors.
  static final int TIMEOUT_S = 600;

  private static final String ARCHITECTURE =
      System.getProperty("os.arch").replace("amd64", "x86_64");

  /// Makes them, unless they are up to date.
  static Release make() throws IOException, InterruptedException {
    assertThat(PROJECT.resolve("relay/app/target/beacon.jar")).as("packaged program").exists();
    Run assemble = Run.of(PROJECT, "deploy/assemble", ARCHITECTURE);
    assertThat(assemble.exitCode()).as(assemble.output()).isZero();
    try (Stream<Path> trees = Files.list(PROJECT.resolve("target/release/" + ARCHITECTURE))) {
      return new Release(trees.findFirst().orElseThrow());
    }
  }

  /// The folder of all packages.
  Path folder() {
    return PROJECT.resolve("target/release");
  }

  String version() {
    return tree.getFileName().toString().replace("beacon-", "");
  }

  Path archive() {
    return folder().resolve("beacon-%s-linux-%s.tar.gz".formatted(version(), ARCHITECTURE));
  }

  Path image() {
    return folder().resolve("beacon-%s-linux-%s.oci.tar".formatted(version(), ARCHITECTURE));
  }

  Path debianPackage() {
    String architecture = ARCHITECTURE.equals("x86_64") ? "amd64" : "arm64";
    return folder().resolve("beacon-relay_%s_%s.deb".formatted(version(), architecture));
  }
}
