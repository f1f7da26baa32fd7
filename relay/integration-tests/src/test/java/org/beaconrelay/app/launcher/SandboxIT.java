package org.beaconrelay.app.launcher;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.beaconrelay.app.fixtures.BeaconProcess;
import org.beaconrelay.app.fixtures.EndpointFiles;
import org.beaconrelay.app.fixtures.RelayJar;
import org.beaconrelay.testing.Needs;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// The packaged program where /proc/sys has no files, as in gVisor.
@Timeout(value = 3, unit = TimeUnit.MINUTES)
@Needs(value = "unshare", root = true)
final class SandboxIT {
  private static final List<String> LAUNCHER =
      List.of(
          "unshare", "--mount", "sh", "-c", "mount -t tmpfs tmpfs /proc/sys && exec \"$0\" \"$@\"");

  @TempDir private Path folder;

  @Test
  void relayBridgeAndBrokerStart() throws Exception {
    EndpointFiles files = EndpointFiles.make(folder);
    try (RelayJar relay = RelayJar.readyBy(LAUNCHER, folder, "--admin", "127.0.0.1:0")) {
      for (String role : List.of("bridge", "broker")) {
        List<String> arguments = new ArrayList<>(List.of(role, "--relay-tls", "off"));
        arguments.addAll(List.of("--relay", "127.0.0.1:" + relay.address().getPort()));
        arguments.addAll(List.of("--admin", "127.0.0.1:0"));
        arguments.addAll(files.options(role));
        arguments.addAll(
            role.equals("bridge")
                ? List.of("--service", "127.0.0.1:1")
                : List.of("--listen", "127.0.0.1:0"));
        try (BeaconProcess endpoint = BeaconProcess.start(LAUNCHER, folder, arguments)) {
          assertThat(endpoint.awaitReady().value("admin")).startsWith("127.0.0.1:");
        }
      }
    }
  }
}
