package org.beaconrelay.server;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class TaskLimitTest {
  @Test
  void theLimitThatItAsksForIsJustEnough() {
    for (int cores = 2; cores <= 1024; cores++) {
      assertThat(new TaskLimit(TaskLimit.neededFor(cores)).usableOf(cores)).isEqualTo(cores);
      assertThat(new TaskLimit(TaskLimit.neededFor(cores) - 1).usableOf(cores)).isLessThan(cores);
    }
  }

  /// The limits of Podman, of systemd on a small host, and none.
  @Test
  void usualLimitsCostNoCore() {
    for (int maxTasks : new int[] {2048, 4915, Integer.MAX_VALUE}) {
      assertThat(new TaskLimit(maxTasks).usableOf(384)).isEqualTo(384);
    }
  }

  @Test
  void leavesOneLoop() {
    assertThat(new TaskLimit(0).usableOf(64)).isOne();
  }
}
