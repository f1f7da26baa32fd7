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
    OwnerRights.use(directory, held -> addTo(held.resolve(".gitignore"), pattern));
  }

  private static Path addTo(Path file, String pattern) throws IOException {
    // ISO 8859-1 accepts every byte.
    String present = Files.exists(file) ? Files.readString(file, StandardCharsets.ISO_8859_1) : "";
    if (present.lines().anyMatch(pattern::equals)) {
      return file;
    }
    // In a shared directory, anyone can have made the link.
    if (Files.isSymbolicLink(file)) {
      throw new IOException(".gitignore is a symbolic link, which git ignores. Make it a file");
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
