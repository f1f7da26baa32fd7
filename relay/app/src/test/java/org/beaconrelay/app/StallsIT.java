package org.beaconrelay.app;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.contentOf;

import java.io.File;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.beaconrelay.testing.Patience;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/// What is left of a request that stalls.
@ExtendWith(Stalls.class)
@Tag("slow")
final class StallsIT {
  private final Stalls stalls = Objects.requireNonNull(Stalls.current());

  @TempDir private Path folder;

  private List<File> files(String pattern) {
    return List.of(stalls.folder().toFile().listFiles((_, name) -> name.matches(pattern)));
  }

  private String content(String pattern) {
    assertThat(files(pattern)).as(pattern).hasSize(1);
    return contentOf(files(pattern).getFirst());
  }

  @Test
  void keepsDebugLogsAndDumpsTheThreadsOfAllProcesses() throws Exception {
    CompletableFuture<Boolean> answer = new CompletableFuture<>();
    try (RelayJar relay = RelayJar.readyWithAdmin(folder);
        EchoThroughEndpoints ends =
            new EchoThroughEndpoints(
                folder,
                List.of(),
                "--relay=127.0.0.1:" + relay.address().getPort(),
                "--relay-tls=off");
        ExecutorService callers = Executors.newVirtualThreadPerTaskExecutor();
        AutoCloseable _ = () -> answer.complete(true)) {
      ends.assertCarries();
      stalls.watch(CompletableFuture.completedFuture(true), Duration.ZERO).get();
      assertThat(files(".*threads")).as("dumps after an answered request").isEmpty();

      Future<?> request = callers.submit(() -> answer.get());
      Patience.until(
          Duration.ofSeconds(20), "the request waits", () -> answer.getNumberOfDependents() > 0);
      stalls.watch(request, Duration.ZERO).get();
      stalls.watch(request, Duration.ZERO).get();

      assertThat(content("test.threads"))
          .containsOnlyOnce("==== ")
          .containsPattern("VirtualThread.*(\n +at .*)+StallsIT");
      assertThat(content("relay.*threads"))
          .containsPattern("VirtualThread.*beacon-admin-audit.*(\n +at .*)+RelayAdmin");
      assertThat(content("bridge.*threads")).contains("EpollIoHandler");
      assertThat(content("broker.*threads")).contains("EpollIoHandler");
      assertThat(content("broker.*err")).contains("gives a caller to");
      ends.broker().awaitErr("connected to bridge");
      assertThat(ends.broker().allErr()).doesNotContain("gives a caller to", "agent");
      ends.assertCarries();
      assertThat(ends.broker().killAndReadAll()).contains("ready ", "gives a caller to");
    }
  }
}
