package org.beaconrelay.app.outages;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.beaconrelay.app.fixtures.BeaconProcess;
import org.beaconrelay.app.fixtures.EndpointFiles;
import org.beaconrelay.app.fixtures.RelayJar;
import org.beaconrelay.app.fixtures.Stalls;
import org.beaconrelay.app.fixtures.SteadyRequests;
import org.beaconrelay.app.terminal.ExitCode;
import org.beaconrelay.testing.StablePorts;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/// Replaces two relays, the bridge and the broker, one after the other, while 100 requests a second
/// are on their way. Each is a connection of its own, and some take seconds. None may fail.
@ExtendWith(Stalls.class)
@Tag("system")
final class RollingRestartIT {
  private static final String DRAIN_TIMEOUT = "12s";

  @TempDir private Path folder;

  private RelayJar startRelay(int port) throws IOException {
    RelayJar relay =
        RelayJar.start(
            folder,
            "--listen",
            "127.0.0.1:" + port,
            "--drain-timeout",
            DRAIN_TIMEOUT,
            "--require-proof",
            "on");
    relay.awaitReady();
    return relay;
  }

  private BeaconProcess startEnd(String role, List<RelayJar> relays, String option, String value)
      throws IOException {
    List<String> arguments = new ArrayList<>(List.of(role, option, value, "--relay-tls", "off"));
    for (RelayJar relay : relays) {
      arguments.addAll(List.of("--relay", "127.0.0.1:" + relay.readyLine().address().getPort()));
    }
    arguments.addAll(new EndpointFiles(folder).options(role));
    BeaconProcess end = BeaconProcess.start(List.of(), folder, arguments);
    end.awaitReady();
    return end;
  }

  private static void stop(BeaconProcess process) throws InterruptedException {
    process.terminate();
    assertThat(process.awaitEnd().exitCode()).isEqualTo(ExitCode.OK);
  }

  @Test
  void noRequestFails() throws Exception {
    EndpointFiles.make(folder);
    List<BeaconProcess> started = new ArrayList<>();
    try (SteadyRequests requests = SteadyRequests.open()) {
      String serviceAddress = requests.service();
      List<RelayJar> relays =
          new ArrayList<>(List.of(startRelay(StablePorts.next()), startRelay(StablePorts.next())));
      started.addAll(relays);
      BeaconProcess bridge = startEnd("bridge", relays, "--service", serviceAddress);
      started.add(bridge);
      BeaconProcess firstBroker = startEnd("broker", relays, "--listen", "127.0.0.1:0");
      started.add(firstBroker);
      requests.startThrough(firstBroker.readyLine().address());
      requests.awaitAnswers(200);

      for (int i = 0; i < relays.size(); i++) {
        int port = relays.get(i).readyLine().address().getPort();
        stop(relays.get(i));
        relays.set(i, startRelay(port));
        started.add(relays.get(i));
        requests.awaitAnswers(200);
      }
      started.add(startEnd("bridge", relays, "--service", serviceAddress));
      stop(bridge);
      BeaconProcess secondBroker = startEnd("broker", relays, "--listen", "127.0.0.1:0");
      started.add(secondBroker);
      requests.continueThrough(secondBroker.readyLine().address());
      requests.awaitAnswers(100); // meanwhile, the first broker accepts its last callers
      stop(firstBroker);
      requests.awaitAnswers(100);

      requests.assertNoneFailed();
    } finally {
      started.forEach(BeaconProcess::close);
    }
  }
}
