package org.beaconrelay.app.options;

import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.regex.Pattern;
import org.beaconrelay.base.files.FileRights;

/// The checks of `--check-config` that a start could create its files. They create none.
public final class NeededDirectories {
  /// The runtime, state and logs directories of the units, which systemd creates at the start.
  private static final Pattern OF_UNIT = Pattern.compile("/(run|var/lib|var/log)/beacon-[^/]+");

  private NeededDirectories() {}

  /// For a directory that the start creates if it is missing.
  public static void requireCreatable(Findings findings, Option<?> option, Path directory) {
    Path path = directory.toAbsolutePath();
    for (Path parent = path.getParent();
        parent != null && !exists(path) && !isLeftToUnit(path);
        parent = path.getParent()) {
      path = parent;
    }
    requireWritable(findings, option, path);
  }

  /// For a directory that has to exist.
  public static void requireWritable(Findings findings, Option<?> option, Path directory) {
    if (isLeftToUnit(directory)) {
      return;
    }
    if (!Files.isDirectory(directory)) {
      findings.refuseUnavailable(
          option, directory + " is not a directory. Create one, or give another path");
    } else if (!Files.isWritable(directory)) {
      findings.refuseUnavailable(
          option,
          "%s cannot create files in %s. Check its permissions, and that it is not mounted read-only"
              .formatted(FileRights.ownUser(), directory));
    }
  }

  /// Whether a directory is missing, and systemd will create it.
  static boolean isLeftToUnit(Path directory) {
    return OF_UNIT.matcher(directory.toString()).matches() && !exists(directory);
  }

  private static boolean exists(Path path) {
    return Files.exists(path, LinkOption.NOFOLLOW_LINKS);
  }
}
