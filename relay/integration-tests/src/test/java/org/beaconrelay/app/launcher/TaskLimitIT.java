package org.beaconrelay.app.launcher;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.handler.ssl.util.InsecureTrustManagerFactory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import org.beaconrelay.app.fixtures.BeaconProcess;
import org.beaconrelay.app.fixtures.EndpointFiles;
import org.beaconrelay.app.fixtures.RelayJar;
import org.beaconrelay.testing.Needs;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Processes that see 64 cores, and have a limit on tasks. The kernel does not hold root to `ulimit
/// -u`, so the other processes of the host do not count.
@Needs(value = "prlimit", root = true)
final class TaskLimitIT {
  private static final String WARNING =
      "the limit of 100 tasks (pids.max, TasksMax or ulimit -u) is too low for %d event loops, so"
          + " the default is 5. Raise it to %d";

  @TempDir private Path folder;

  private static List<String> limitedTo(int tasks) {
    return List.of(
        "prlimit", "--nproc=" + tasks, "env", "JAVA_TOOL_OPTIONS=-XX:ActiveProcessorCount=64");
  }

  @Test
  void aRelayHasFewerLoops() throws Exception {
    try (RelayJar relay = RelayJar.readyBy(limitedTo(100), folder)) {
      relay.awaitErr(WARNING.formatted(64, 336));
      relay.terminate();
      assertThat(relay.awaitEnd().out()).contains(" event-loops=5(derived) ");
    }
  }

  /// The other half is for its successor.
  @Test
  void aBusyRelayStaysWithinHalfOfTheLimit() throws Exception {
    List<String> options = List.of("--listen=127.0.0.1:0");
    try (RelayJar relay = RelayJar.start(limitedTo(100), folder, options)) {
      relay.awaitReady();
      SSLContext tls = SSLContext.getInstance("TLS");
      tls.init(null, InsecureTrustManagerFactory.INSTANCE.getTrustManagers(), null);
      for (int i = 0; i < 30; i++) {
        try (SSLSocket link = (SSLSocket) tls.getSocketFactory().createSocket()) {
          link.connect(relay.address());
          link.startHandshake();
        }
      }
      Path threads = Path.of("/proc/" + relay.figures().pid() + "/task");
      assertThat(threads.toFile().list()).hasSizeLessThanOrEqualTo(50);
    }
  }

  @Test
  void aRelayWarnsOfTooManyConfiguredLoops() throws Exception {
    try (RelayJar relay = RelayJar.readyBy(limitedTo(100), folder, "--event-loops=6")) {
      relay.awaitErr(WARNING.formatted(6, 104));
    }
  }

  @Test
  void aRelayWithEnoughTasksUsesAllCores() throws Exception {
    try (RelayJar relay = RelayJar.readyBy(limitedTo(336), folder)) {
      relay.terminate();
      assertThat(relay.awaitEnd().out()).contains(" event-loops=64(derived) ");
      assertThat(relay.err()).doesNotContain("tasks");
    }
  }

  @Test
  void aBridgeHasFewerLoops() throws Exception {
    try (RelayJar relay = RelayJar.ready(folder)) {
      List<String> arguments = new ArrayList<>(List.of("bridge", "--admin=off", "--relay-tls=off"));
      arguments.add("--relay=127.0.0.1:" + relay.address().getPort());
      arguments.addAll(List.of("--service=unix:" + folder.resolve("none"), "--proxy=off"));
      arguments.addAll(EndpointFiles.make(folder).options("bridge"));
      try (BeaconProcess bridge = BeaconProcess.start(limitedTo(100), folder, arguments)) {
        bridge.awaitErr("connected to relay");
        bridge.awaitErr(WARNING.formatted(64, 336));
        assertThat(epollInstances(bridge)).isBetween(5L, 20L);
      }
    }
  }

  /// Each event loop has one, also before its thread starts. The JDK has a few of its own.
  private static long epollInstances(BeaconProcess process) throws IOException {
    try (Stream<Path> descriptors =
        Files.list(Path.of("/proc/" + process.figures().pid() + "/fd"))) {
      return descriptors.filter(TaskLimitIT::isEpoll).count();
    }
  }

  private static boolean isEpoll(Path descriptor) {
    try {
      return Files.readSymbolicLink(descriptor).toString().equals("anon_inode:[eventpoll]");
    } catch (IOException _) {
      return false; // it was closed meanwhile
    }
  }
}
