package org.beaconrelay.endpoint.pki;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/// Keeps private keys out of git, where `git add .` would publish them.
public final class GitIgnore {
  private GitIgnore() {}

  /// Adds a pattern to the `.gitignore` of a directory, unless it is there. See [OwnerRights].
  public static void add(Path directory, String pattern) throws IOException {
    OwnerRights.use(directory, held -> addTo(fileIn(held), pattern));
  }

  /// Follows only a link of root or of the directory's owner: others can write to a shared one.
  private static Path fileIn(Path directory) throws IOException {
    Path file = directory.resolve(".gitignore");
    if (!Files.isSymbolicLink(file)) {
      return file;
    }
    int owner = OwnerRights.ownerOf(file, LinkOption.NOFOLLOW_LINKS);
    if (owner != ThreadIds.ROOT && owner != OwnerRights.ownerOf(directory)) {
      throw new IOException(".gitignore is a symbolic link of another user. Remove it");
    }
    return file.resolveSibling(Files.readSymbolicLink(file));
  }

  private static Path addTo(Path file, String pattern) throws IOException {
    // ISO 8859-1 accepts every byte.
    String present =
        Files.isRegularFile(file) ? Files.readString(file, StandardCharsets.ISO_8859_1) : "";
    if (present.lines().anyMatch(pattern::equals)) {
      return file;
    }
    String separator = present.isEmpty() || present.endsWith("\n") ? "" : "\n";
    return Files.writeString(
        file,
        separator + pattern + "\n",
        StandardOpenOption.CREATE,
        StandardOpenOption.APPEND,
        LinkOption.NOFOLLOW_LINKS);
  }
}
