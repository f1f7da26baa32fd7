package org.beaconrelay.app.outages;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import org.beaconrelay.app.fixtures.BeaconProcess;
import org.beaconrelay.app.fixtures.EchoThroughEndpoints;
import org.beaconrelay.app.fixtures.EndpointFiles;
import org.beaconrelay.app.fixtures.Outcome;
import org.beaconrelay.app.fixtures.RelayJar;
import org.beaconrelay.app.fixtures.SteadyRequests;
import org.beaconrelay.app.terminal.ExitCode;
import org.beaconrelay.testing.StablePorts;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Parts that operators replace one after another, while callers continue.
@Timeout(120)
@Tag("system")
final class ReplacedPartsIT {
  @TempDir private Path folder;

  private RelayJar startRelay(String address) throws IOException {
    List<String> options =
        List.of("--listen", address, "--identity", folder.resolve("identity").toString());
    RelayJar relay = RelayJar.start(List.of(), folder, options);
    relay.awaitReady();
    return relay;
  }

  @Test
  void aRelayThatKeepsItsCertificateIsFoundAgain() throws Exception {
    String address = "127.0.0.1:" + StablePorts.next();
    String pin;
    try (RelayJar first = startRelay(address)) {
      pin = first.readyLine().certificateSha256();
      first.kill(); // waits until its port is free
    }
    Path key = folder.resolve("identity/relay.pem");
    assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(key)))
        .isEqualTo("rw-------");
    try (RelayJar second = startRelay(address);
        EchoThroughEndpoints ends =
            new EchoThroughEndpoints(folder, List.of(), "--relay", address, "--relay-pin", pin)) {
      ends.assertCarries();
      second.kill();
      try (RelayJar _ = startRelay(address)) {
        ends.assertCarries();
      }
    }
  }

  /// The smallest limit is enough, although a lost tunnel can briefly count towards it.
  @Test
  void aBrokerAtItsLimitAsksForNoSurplusTunnelAfterARestart() throws Exception {
    String address = "127.0.0.1:" + StablePorts.next();
    List<String> limited =
        List.of(
            "env",
            "JAVA_TOOL_OPTIONS=-XX:ActiveProcessorCount=4",
            "BEACON_MAX_TUNNELS_PER_BROKER=4");
    List<Socket> pool = new ArrayList<>();
    RelayJar relay = startRelay(address);
    String pin = relay.readyLine().certificateSha256();
    try (EchoThroughEndpoints ends =
        new EchoThroughEndpoints(folder, limited, "--relay", address, "--relay-pin", pin)) {
      ends.assertCarries();
      InetSocketAddress broker = ends.broker().readyLine().address();
      for (int i = 0; i < 16; i++) {
        pool.add(new Socket(broker.getAddress(), broker.getPort()));
        assertEchoes(pool.getLast());
      }
      for (int restarts = 0; restarts < 3; restarts++) {
        relay.terminate();
        relay.awaitEnd();
        relay = startRelay(address);
        ends.assertCarries();
        for (Socket caller : pool) {
          assertEchoes(caller);
        }
      }
      assertThat(ends.bridge().err()).doesNotContain("too many tunnels");
    } finally {
      relay.close();
      for (Socket caller : pool) {
        caller.close();
      }
    }
  }

  private static void assertEchoes(Socket caller) throws IOException {
    caller.setSoTimeout(60_000);
    caller.getOutputStream().write('x');
    assertThat(caller.getInputStream().read()).isEqualTo('x');
  }

  @Test
  void aDamagedIdentityIsNotReplaced() throws Exception {
    Path file = Files.createDirectory(folder.resolve("identity")).resolve("relay.pem");
    Files.writeString(file, "precious");
    try (RelayJar relay =
        RelayJar.startWithTls(folder, "--identity", folder.resolve("identity").toString())) {
      Outcome outcome = relay.awaitEnd();
      assertThat(outcome.exitCode()).isEqualTo(ExitCode.CONFIGURATION);
      assertThat(outcome.err()).contains("--identity", "relay.pem");
    }
    assertThat(file).hasContent("precious");
  }

  /// Brokers move to the new CA one by one.
  @Test
  void aBridgeServesTheOldAndTheNewBridgeCa() throws Exception {
    EndpointFiles old = EndpointFiles.make(Files.createDirectory(folder.resolve("old")));
    EndpointFiles next = EndpointFiles.make(Files.createDirectory(folder.resolve("new")));
    List<String> both = new ArrayList<>(old.options("bridge"));
    both.addAll(next.options("bridge"));
    try (SteadyRequests requests = SteadyRequests.open();
        RelayJar relay = RelayJar.readyWithTls(folder);
        BeaconProcess bridge = start("bridge", relay, both, "--service", requests.service());
        BeaconProcess broker = startBroker(relay, old);
        BeaconProcess moved = startBroker(relay, next)) {
      bridge.awaitReady();
      for (BeaconProcess each : List.of(broker, moved)) {
        InetSocketAddress address = each.awaitReady().address();
        try (Socket caller = new Socket(address.getAddress(), address.getPort())) {
          caller.getOutputStream().write("1\n".getBytes(US_ASCII)); // answered after 1 ms
          assertThat(caller.getInputStream().readAllBytes()).asString(US_ASCII).isEqualTo("done");
        }
      }
    }
  }

  private BeaconProcess startBroker(RelayJar relay, EndpointFiles files) throws IOException {
    return start("broker", relay, files.options("broker"), "--listen", "127.0.0.1:0");
  }

  private BeaconProcess start(
      String role, RelayJar relay, List<String> certificates, String... options)
      throws IOException {
    List<String> arguments = new ArrayList<>(List.of(role));
    arguments.addAll(List.of(options));
    arguments.addAll(List.of("--relay", "127.0.0.1:" + relay.address().getPort()));
    arguments.addAll(List.of("--relay-pin", relay.readyLine().certificateSha256()));
    arguments.addAll(certificates);
    return BeaconProcess.start(List.of(), folder, arguments);
  }
}
