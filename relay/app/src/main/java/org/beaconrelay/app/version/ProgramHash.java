package org.beaconrelay.app.version;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileVisitOption;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.DigestOutputStream;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.beaconrelay.base.pki.Sha256;

/// One SHA-256 for all code of a package: the hash of the lines which sha256sum(1) prints for its
/// files, in the order of their names. So anyone can compute it without running Beacon.
final class ProgramHash {
  private static final String RUNTIME = "runtime";

  private ProgramHash() {}

  /// Reads about 100 MB.
  ///
  /// @param jar `lib/beacon.jar` of a package, or `target/beacon.jar` of a checkout
  /// @param javaHome the runtime that runs the jar
  static String of(Path jar, Path javaHome) throws IOException {
    Path folder = parentOf(jar.toRealPath());
    if (!folder.endsWith("lib")) {
      return of(folder, List.of(String.valueOf(jar.getFileName()), "lib", "native"));
    }
    Path root = parentOf(folder);
    List<String> parts = new ArrayList<>(List.of("bin", "lib", "tools"));
    // The launcher can fall back to the host's Java. The hash must not vouch for another one.
    if (Files.exists(root.resolve(RUNTIME)) && Files.isSameFile(root.resolve(RUNTIME), javaHome)) {
      parts.add(RUNTIME);
    }
    return of(root, parts);
  }

  private static String of(Path root, List<String> parts) throws IOException {
    List<Path> names = new ArrayList<>();
    for (String part : parts) {
      if (Files.exists(root.resolve(part))) {
        // Every file: Java also loads some that a release lacks, such as a jar of another platform.
        try (Stream<Path> files = Files.walk(root.resolve(part), FileVisitOption.FOLLOW_LINKS)) {
          files.filter(Files::isRegularFile).map(root::relativize).forEach(names::add);
        } catch (UncheckedIOException e) {
          throw e.getCause();
        }
      }
    }
    names.sort(null);
    StringBuilder lines = new StringBuilder();
    for (Path name : names) {
      lines.append(line(ofFile(root.resolve(name)), name.toString()));
    }
    return Sha256.hex(lines.toString().getBytes(StandardCharsets.UTF_8));
  }

  /// Escapes as sha256sum does, so that no name can pass for the line of another file.
  private static String line(String hash, String name) {
    String escaped = name.replace("\\", "\\\\").replace("\n", "\\n");
    return (escaped.equals(name) ? "" : "\\") + hash + "  " + escaped + "\n";
  }

  private static String ofFile(Path file) throws IOException {
    MessageDigest digest = Sha256.newDigest();
    try (InputStream content = Files.newInputStream(file)) {
      content.transferTo(new DigestOutputStream(OutputStream.nullOutputStream(), digest));
    }
    return HexFormat.of().formatHex(digest.digest());
  }

  private static Path parentOf(Path path) {
    return Objects.requireNonNull(path.getParent(), "only the root has no parent");
  }
}
