package org.beaconrelay.server;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/// The limits of the control group of this process, which a container or a systemd unit sets. Each
/// is the lowest of the group and of the groups above it, or [Long#MAX_VALUE] if there is none.
final class ControlGroup {
  private ControlGroup() {}

  /// @param root has `proc` and `sys`
  static long maxMemoryBytes(Path root) {
    return limit(root, "memory", "memory.max", "memory.limit_in_bytes");
  }

  /// @param root has `proc` and `sys`
  static long maxTasks(Path root) {
    return limit(root, "pids", "pids.max", "pids.max");
  }

  private static long limit(Path root, String controller, String file, String fileOfVersion1) {
    long limit = Long.MAX_VALUE;
    // A line is `0::GROUP` in version 2, and `NUMBER:CONTROLLERS:GROUP` in version 1 (cgroups(7)).
    for (String line : linesIfReadable(root.resolve("proc/self/cgroup"))) {
      String[] parts = line.split(":", 3);
      if (parts[1].isEmpty()) {
        limit = Math.min(limit, lowest(root.resolve("sys/fs/cgroup"), parts[2], file));
      } else if (List.of(parts[1].split(",", -1)).contains(controller)) {
        Path hierarchy = root.resolve("sys/fs/cgroup").resolve(controller);
        limit = Math.min(limit, lowest(hierarchy, parts[2], fileOfVersion1));
      }
    }
    return limit;
  }

  /// A container can see the name of its group at the host, but only its own files, at the top of
  /// the hierarchy. So folders can be missing.
  private static long lowest(Path hierarchy, String group, String file) {
    long limit = Long.MAX_VALUE;
    for (Path folder = hierarchy.resolve(group.substring(1)).normalize();
        folder != null && folder.startsWith(hierarchy);
        folder = folder.getParent()) {
      for (String value : linesIfReadable(folder.resolve(file))) {
        limit = value.equals("max") ? limit : Math.min(limit, Long.parseLong(value));
      }
    }
    return limit;
  }

  private static List<String> linesIfReadable(Path file) {
    try {
      return Files.readAllLines(file);
    } catch (IOException _) {
      return List.of(); // there is no such file, or a security module hides it
    }
  }
}
