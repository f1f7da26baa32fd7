package org.beaconrelay.app.takeover;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class LeaseTest {
  private static final long PARENT = ProcessHandle.current().parent().orElseThrow().pid();

  /// Above the kernel's limit for the numbers of processes.
  private static final long DEAD = 1 << 23;

  @TempDir private Path directory;
  private long nowNs;

  private void hold(long pid) throws IOException {
    Files.writeString(directory.resolve("lease"), pid + "\n");
  }

  private boolean isOverLater(Lease lease) {
    nowNs += Lease.TIME.toNanos() + 1;
    return lease.isOver();
  }

  @Test
  void endsWhenNoRunRenewsIt() throws IOException {
    hold(PARENT);
    Lease lease = new Lease(directory, () -> nowNs);
    assertThat(isOverLater(lease)).isFalse();
    assertThat(lease.isHeldByAnother()).isFalse();

    hold(DEAD);
    assertThat(isOverLater(lease)).as("a run that has failed at once").isFalse();
    assertThat(lease.isHeldByAnother()).isTrue();
    assertThat(isOverLater(lease)).isTrue();
  }

  /// A directory in its place stands for a lack of file descriptors.
  @Test
  void lastsWhileItsFileCannotBeRead() throws IOException {
    hold(PARENT);
    Lease lease = new Lease(directory, () -> nowNs);
    Files.delete(directory.resolve("lease"));
    Files.createDirectory(directory.resolve("lease"));
    assertThat(isOverLater(lease)).isFalse();
    assertThat(isOverLater(lease)).isFalse();

    Files.delete(directory.resolve("lease"));
    assertThat(isOverLater(lease)).as("a change").isFalse();
    assertThat(isOverLater(lease)).isTrue();
  }

  @Test
  void aProcessThatWasStartedInAnotherWayNeedsNone() throws IOException {
    hold(DEAD);
    assertThat(isOverLater(new Lease(directory, () -> nowNs))).isFalse();
  }
}
