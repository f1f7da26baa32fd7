package org.beaconrelay.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class HostLimitsTest {
  private static final String UNLIMITED_V1 = "9223372036854771712";

  @TempDir private Path root;

  @BeforeEach
  void makeHost() throws IOException {
    write("proc/self/limits", "Max open files            1024                 4096        files");
    write("proc/self/status", "Name:\tjava\nCapEff:\t000001ffffffffff");
    write("proc/self/uid_map", "         0          0 4294967295");
    write("proc/meminfo", "MemTotal:        8388608 kB");
    write("proc/sys/fs/pipe-max-size", "65536");
    write("proc/sys/fs/pipe-user-pages-soft", "100");
  }

  private void write(String file, String content) throws IOException {
    Files.createDirectories(root.resolve(file).getParent());
    Files.writeString(root.resolve(file), content + "\n");
  }

  @Test
  void readsTheLimitsOfAHost() throws IOException {
    assertThat(HostLimits.read(root)).isEqualTo(new HostLimits(1024, 65_536, 100, true, 8L << 30));
  }

  /// gVisor has no such files, and a unit with `ProcSubset=pid` hides them.
  @Test
  void assumesTheDefaultsOfLinuxWithoutProcSys() throws IOException {
    Files.delete(root.resolve("proc/sys/fs/pipe-max-size"));
    Files.delete(root.resolve("proc/sys/fs/pipe-user-pages-soft"));
    assertThat(HostLimits.read(root))
        .isEqualTo(new HostLimits(1024, 1 << 20, 16_384, true, 8L << 30));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "0 0 4294967295               | true",
        "0 1000 1                     | false", // unshare --user, rootless Podman
        "0 100000 65536               | false", // Docker with userns-remap
        "0 0 1 1 1 4294967294         | false", // systemd's PrivateUsers=full
      })
  void capabilitiesCountOnlyInTheInitialUserNamespace(String map, boolean privileged)
      throws IOException {
    write("proc/self/uid_map", map.replaceAll("(\\d+ \\d+ \\d+) ", "$1\n"));
    assertThat(HostLimits.read(root).privileged()).isEqualTo(privileged);
  }

  @Test
  void theMemoryLimitOfAContainerCountsInBothVersions() throws IOException {
    write("proc/self/cgroup", "0::/");
    write("sys/fs/cgroup/memory.max", "268435456");
    assertThat(HostLimits.read(root).memoryBytes()).isEqualTo(256L << 20);
    // Without a namespace of its own, the container sees the name at the host.
    write("proc/self/cgroup", "4:cpu,cpuacct:/docker/a\n3:memory:/docker/a\n0::/docker/a");
    write("sys/fs/cgroup/memory.max", "max");
    write("sys/fs/cgroup/memory/memory.limit_in_bytes", "134217728");
    assertThat(HostLimits.read(root).memoryBytes()).isEqualTo(128L << 20);
    write("sys/fs/cgroup/memory/memory.limit_in_bytes", UNLIMITED_V1);
    assertThat(HostLimits.read(root).memoryBytes()).isEqualTo(8L << 30);
  }

  @Test
  void theLowestLimitOnTasksCounts() throws IOException {
    write("proc/self/limits", "Max processes             unlimited   unlimited   processes");
    assertThat(HostLimits.readMaxTasks(root)).isEqualTo(Integer.MAX_VALUE);
    write("proc/self/limits", "Max processes             500         900         processes");
    assertThat(HostLimits.readMaxTasks(root)).isEqualTo(500);
    write("proc/self/cgroup", "0::/pod/relay");
    write("sys/fs/cgroup/pod/relay/pids.max", "max");
    Files.createDirectory(root.resolve("sys/fs/cgroup/pids.max")); // cannot be read
    write("sys/fs/cgroup/pod/pids.max", "200");
    assertThat(HostLimits.readMaxTasks(root)).isEqualTo(200);
    write("proc/self/cgroup", "5:pids:/docker/a");
    write("sys/fs/cgroup/pids/pids.max", "100");
    assertThat(HostLimits.readMaxTasks(root)).isEqualTo(100);
  }

  /// Such as MemoryMax= of a unit, or of its slice.
  @Test
  void theLowestLimitOfAllGroupsCounts() throws IOException {
    write("proc/self/cgroup", "0::/system.slice/beacon-relay.service");
    write("sys/fs/cgroup/system.slice/beacon-relay.service/memory.max", "max");
    write("sys/fs/cgroup/system.slice/memory.max", "536870912");
    assertThat(HostLimits.read(root).memoryBytes()).isEqualTo(512L << 20);
  }
}
