package org.beaconrelay.server.transport;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.beaconrelay.testing.ProcessFigures;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

final class SleepingLoopsTest {
  /// Longer than an unmodified Netty loop sleeps.
  private static final long IDLE_MS = 1500;

  private static final long SETTLING_MS = 100;
  private static final int SETTLING_LOOKS = 100;

  private static Map<String, Long> cpuNs() {
    return ProcessFigures.ofThis().cpuNsByThread().entrySet().stream()
        .filter(thread -> thread.getKey().startsWith("beacon-shard-"))
        .collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue));
  }

  /// Waits until a loop that has started and run its actions sleeps.
  private static void awaitAsleep() throws InterruptedException {
    for (int i = 0; i < SETTLING_LOOKS; i++) {
      Map<String, Long> before = cpuNs();
      Thread.sleep(SETTLING_MS);
      if (before.keySet().stream().allMatch(SleepingLoopsTest::isBlocked)
          && before.equals(cpuNs())) {
        return;
      }
    }
  }

  /// A thread that waits for a processor uses no CPU time either.
  ///
  /// @param thread its name and id
  private static boolean isBlocked(String thread) {
    String id = thread.substring(thread.lastIndexOf(' ') + 1);
    try {
      return Files.readString(Path.of("/proc/self/task", id, "stat")).contains(") S ");
    } catch (IOException _) {
      return false; // the loop of an earlier test has ended
    }
  }

  /// The CPU time has a resolution of nanoseconds, so even a short wake-up is detected.
  @ParameterizedTest
  @EnumSource(Transport.class)
  @Tag("slow")
  void anIdleLoopNeverWakesUp(Transport transport) throws InterruptedException {
    try (EventLoops loops = TestLoops.start(transport)) {
      CountDownLatch started = new CountDownLatch(1);
      loops.loops().getFirst().execute(started::countDown);
      started.await();
      awaitAsleep();
      Map<String, Long> before = cpuNs();
      assertThat(before).hasSize(1);
      Thread.sleep(IDLE_MS);
      assertThat(cpuNs()).isEqualTo(before);
    }
  }

  @ParameterizedTest
  @EnumSource(Transport.class)
  void isWokenUpByASubmittedAction(Transport transport) throws InterruptedException {
    try (EventLoops loops = TestLoops.start(transport)) {
      EventLoop loop = loops.loops().getFirst();
      loop.execute(() -> {}); // starts the loop
      awaitAsleep();
      CountDownLatch done = new CountDownLatch(1);
      loop.execute(done::countDown);
      assertThat(done.await(10, TimeUnit.SECONDS)).isTrue();
    }
  }
}
