package org.beaconrelay.base.files;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermissions;
import org.jspecify.annotations.Nullable;

/// The message for "permission denied": the owner and mode of the file or directory that caused it.
public final class FileRights {
  private static final String DENIED = "permission denied";
  private static final String SERVICE = "the service";

  /// Java's placeholder for a user that has no name.
  private static final String UNNAMED = "?";

  /// Where [OwnerRights] has a directory, while root uses it with the rights of its owner.
  private static final Path HELD_DIRECTORIES = Path.of("/proc/self/fd");

  /// Limits the directories and links that are examined, because links can form a loop.
  private static final int MAX_STEPS = 100;

  private FileRights() {}

  /// It does not name the file itself, because somebody may have given a secret in its place.
  public static String explain(AccessDeniedException denied) {
    Path path = denied.getFile() == null ? null : Path.of(denied.getFile()).toAbsolutePath();
    if (path != null && path.startsWith(HELD_DIRECTORIES)) {
      return DENIED
          + ": the owner of the directory must be able to use all its files. Run chown -R on it";
    }
    boolean isFile = true;
    for (int step = 0; path != null && step < MAX_STEPS; step++) {
      try {
        return describe(
            isFile ? "it" : "the directory " + path,
            Files.readAttributes(path, PosixFileAttributes.class));
      } catch (IOException _) { // it does not exist, or a directory on its way is closed
        Path target = targetOf(path);
        isFile &= target != null;
        path = target == null ? path.getParent() : target;
      }
    }
    return DENIED;
  }

  /// @return null if it is no link
  private static @Nullable Path targetOf(Path link) {
    try {
      return link.resolveSibling(Files.readSymbolicLink(link));
    } catch (IOException _) {
      return null;
    }
  }

  private static String describe(String what, PosixFileAttributes rights) {
    return "%s: %s belongs to %s:%s, with the mode %s. Give %s access with chown or chmod"
        .formatted(
            DENIED,
            what,
            rights.owner().getName(),
            rights.group().getName(),
            PosixFilePermissions.toString(rights.permissions()),
            ownUser());
  }

  /// The user of this process for a message. Has the number too, because the host of a container
  /// does not know the name.
  public static String ownUser() {
    try {
      return nameOf(System.getProperty("user.name", UNNAMED), OwnerRights.effectiveUser());
    } catch (IOException _) {
      return SERVICE; // /proc is not mounted
    }
  }

  static String nameOf(String user, int uid) {
    if (uid == ThreadIds.ROOT || user.equals("root")) {
      return SERVICE; // root is denied only while it acts for another user
    }
    String number = Integer.toUnsignedString(uid);
    return user.equals(UNNAMED)
        ? "the user " + number
        : "the user %s (uid %s)".formatted(user, number);
  }
}
