package org.beaconrelay.app.supervisor;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// `NotAppliedIT` has real mounts.
final class ReplacedMountsTest {
  private static final String MOUNTS =
      """
      31 20 8:1 /srv/hashes//deleted /etc/beacon/our\\040teams rw - ext4 /dev/sda1 rw
      32 20 0:50 /relay.pem /etc/beacon/relay.pem ro - fuse.secrets secrets ro
      """;

  @TempDir private Path folder;
  private final List<String> warnings = new ArrayList<>();
  private final ReplacedMounts mounts = new ReplacedMounts(warnings::add);

  private void assertLeftAlone(List<Path> files) {
    mounts.report(files);
    assertThat(mounts.isAny()).isFalse();
    assertThat(warnings).isEmpty();
  }

  @Test
  void onlyAMountWithADeletedSourceCounts() {
    assertThat(ReplacedMounts.isSourceDeleted(Path.of("/etc/beacon/our teams"), MOUNTS)).isTrue();
    assertThat(List.of("/etc/beacon/relay.pem", "/etc/beacon/our", "/etc/beacon", "/srv/hashes"))
        .noneMatch(file -> ReplacedMounts.isSourceDeleted(Path.of(file), MOUNTS));
  }

  @Test
  void leavesARenameAndTheLinksOfKubernetesAlone() throws Exception {
    Path old = Files.writeString(Files.createDirectory(folder.resolve("1")).resolve("list"), "a");
    Files.writeString(Files.createDirectory(folder.resolve("2")).resolve("list"), "b");
    Path data = Files.createSymbolicLink(folder.resolve("..data"), Path.of("1"));
    Path list = Files.createSymbolicLink(folder.resolve("list"), Path.of("..data/list"));
    Path plain = Files.writeString(folder.resolve("plain"), "a");
    assertLeftAlone(List.of(list, plain));

    Path next = Files.createSymbolicLink(folder.resolve("..data_tmp"), Path.of("2"));
    Files.move(next, data, StandardCopyOption.ATOMIC_MOVE);
    Files.move(old, plain, StandardCopyOption.ATOMIC_MOVE);
    assertLeftAlone(List.of(list, plain, old));
  }

  /// As a shell passes a here-document.
  @Test
  void leavesAFileWithoutLinksAloneThatIsNotMounted() throws Exception {
    Path file = Files.createFile(folder.resolve("list"));
    try (FileChannel _ = FileChannel.open(file)) {
      Files.delete(file);
      try (Stream<Path> descriptors = Files.list(Path.of("/proc/self/fd"))) {
        assertLeftAlone(descriptors.toList());
      }
    }
  }
}
