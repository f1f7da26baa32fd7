package org.beaconrelay.base.files;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/// The effective user and groups of a thread: credentials(7).
///
/// @param groups supplementary groups
record ThreadIds(int uid, int gid, List<Integer> groups) {
  static final int ROOT = 0;

  /// The group `nogroup`. The owner of a directory needs no group there, and a thread that acts as
  /// that user must not keep root's groups.
  private static final int NO_GROUP = 65_534;

  /// A user without groups.
  static ThreadIds of(int uid) {
    return new ThreadIds(uid, NO_GROUP, List.of());
  }

  /// The ids of the calling thread, which is not a virtual one.
  static ThreadIds current() throws IOException {
    List<String> status = Files.readAllLines(Path.of("/proc/thread-self/status"));
    return new ThreadIds(
        numbers(status, "Uid:").get(1), numbers(status, "Gid:").get(1), numbers(status, "Groups:"));
  }

  /// The numbers behind a name: proc_pid_status(5).
  private static List<Integer> numbers(List<String> status, String name) {
    return status.stream()
        .filter(line -> line.startsWith(name))
        .flatMap(line -> Stream.of(line.substring(name.length()).strip().split("\\s+")))
        .filter(number -> !number.isEmpty())
        .map(Integer::parseUnsignedInt)
        .toList();
  }

  /// Gives them to the calling thread, which root has started.
  ///
  /// @return whether the kernel has allowed it
  boolean apply() {
    // Only root can change groups. Its real user id lets the thread become root again.
    return SystemCalls.setUser(ROOT)
        && SystemCalls.setGroups(gid, groups)
        && SystemCalls.setUser(uid);
  }
}
