package org.beaconrelay.app.supervisor;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.beaconrelay.app.fixtures.BeaconProcess;
import org.beaconrelay.app.fixtures.EndpointFiles;
import org.beaconrelay.app.fixtures.NotifySocket;
import org.beaconrelay.app.fixtures.RelayJar;
import org.beaconrelay.app.terminal.ExitCode;
import org.beaconrelay.testing.Needs;
import org.beaconrelay.testing.Tools;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The states that services report to systemd: sd_notify(3).
@Needs("python3")
final class NotifyIT {
  @TempDir private Path folder;

  private static List<String> launcher(String socket, String... variables) {
    return List.of(
        "bash",
        "-c",
        "export NOTIFY_SOCKET='%s' %s; exec \"$@\"".formatted(socket, String.join(" ", variables)),
        "bash");
  }

  @Test
  void reportsEveryStateOfARelay() throws Exception {
    String name = folder.resolve("notify").toString();
    try (NotifySocket systemd = NotifySocket.bind(name);
        RelayJar relay =
            RelayJar.readyBy(
                launcher(name, "WATCHDOG_USEC=1000000"), folder, "--drain-timeout=5m")) {
      assertThat(systemd.next()).startsWith("READY=1 STATUS=ready listen=127.0.0.1:");
      systemd.await("WATCHDOG=1");
      systemd.await("WATCHDOG=1");

      long beforeUs = monotonicUs();
      relay.hangUp();
      String reloading = systemd.await("RELOADING=1 MONOTONIC_USEC=");
      assertThat(Long.parseLong(reloading.split("=", -1)[2])).isBetween(beforeUs, monotonicUs());
      systemd.await("READY=1");

      relay.terminate();
      assertThat(systemd.await("STOPPING=1"))
          .contains(" EXTEND_TIMEOUT_USEC=330000000 ", " STATUS=draining: ");
      assertThat(relay.awaitEnd().exitCode()).isEqualTo(ExitCode.OK);
    }
  }

  /// The clock that systemd uses.
  private static long monotonicUs() throws Exception {
    Process python =
        new ProcessBuilder(
                Tools.find("python3"),
                "-c",
                "import time; print(time.clock_gettime_ns(time.CLOCK_MONOTONIC) // 1000)")
            .start();
    try (var output = python.inputReader()) {
      return Long.parseLong(output.readLine());
    }
  }

  @Test
  void reportsThatABrokerIsReady() throws Exception {
    String name = "@beacon-" + UUID.randomUUID();
    EndpointFiles files = EndpointFiles.make(folder);
    List<String> arguments =
        new ArrayList<>(
            List.of("broker", "--relay=127.0.0.1:9", "--relay-tls=off", "--listen=127.0.0.1:0"));
    arguments.addAll(files.options("broker"));
    try (NotifySocket systemd = NotifySocket.bind(name);
        BeaconProcess broker = BeaconProcess.start(launcher(name), folder, arguments)) {
      systemd.await("READY=1");
      systemd.await("STATUS=ready listen=127.0.0.1:");
      broker.terminate();
      assertThat(systemd.next()).startsWith("STOPPING=1 ");
    }
  }
}
