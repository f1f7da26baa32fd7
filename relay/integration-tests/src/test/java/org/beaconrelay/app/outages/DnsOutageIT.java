package org.beaconrelay.app.outages;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;
import org.beaconrelay.app.fixtures.BeaconProcess;
import org.beaconrelay.app.fixtures.CountingService;
import org.beaconrelay.app.fixtures.Outcome;
import org.beaconrelay.app.fixtures.Processes;
import org.beaconrelay.app.fixtures.RelayJar;
import org.beaconrelay.testing.Patience;
import org.beaconrelay.testing.StablePorts;
import org.beaconrelay.testing.StandInStore;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// A bridge with one core knows relay, store, service and health check by name. A file replaces
/// DNS, and a pipe without a writer replaces name servers that never answer.
@Tag("slow")
@Timeout(240)
final class DnsOutageIT {
  private static final Duration PATIENCE = Duration.ofMinutes(1);

  @TempDir private Path folder;

  private void publish(String service) throws IOException {
    Files.writeString(
        folder.resolve("next"), "127.0.0.1 relay localhost health\n%s db\n".formatted(service));
    useNext();
  }

  private void useNext() throws IOException {
    Files.move(folder.resolve("next"), folder.resolve("hosts"), StandardCopyOption.ATOMIC_MOVE);
  }

  /// Answers each connection with the last byte of its address.
  private static ServerSocket startService(int host, int port) throws IOException {
    ServerSocket server = new ServerSocket(port, 50, InetAddress.ofLiteral("127.0.0." + host));
    Thread.ofVirtual()
        .start(
            () -> {
              while (!server.isClosed()) {
                try (Socket client = server.accept()) {
                  client.getOutputStream().write(host);
                } catch (IOException _) {
                  // A caller notices that it has no answer.
                }
              }
            });
    return server;
  }

  /// @return -1 if the caller is not served
  private static int call(BeaconProcess broker) {
    try (Socket caller = CountingService.connect(broker.readyLine().address())) {
      return caller.getInputStream().read();
    } catch (IOException _) {
      return -1;
    }
  }

  private static String status(String admin, String name) {
    return Outcome.of("status", admin)
        .out()
        .lines()
        .filter(line -> line.startsWith(name))
        .collect(Collectors.joining("\n"));
  }

  @Test
  void callersHealthChecksRenewalsAndARevocationNeedNoDns() throws Exception {
    int port = StablePorts.next();
    publish("127.0.0.2");
    List<String> launcher =
        List.of(
            "env",
            "JDK_JAVA_OPTIONS=-XX:ActiveProcessorCount=1 -Djdk.net.hosts.file="
                + folder.resolve("hosts"));
    try (Processes processes = new Processes(folder);
        ServerSocket _ = startService(2, port);
        ServerSocket _ = startService(3, port);
        StandInStore store = new StandInStore(null)) {
      StandInStore.Node node = store.start("127.0.0.1", StandInStore.Role.ACTIVE);
      String address = "--identity-store=http://localhost:" + store.port;
      String token = "--store-token-file=" + Files.writeString(folder.resolve("token"), "token");
      String ofBridge = "--admin=127.0.0.1:" + StablePorts.next();
      String ofBroker = "--admin=127.0.0.1:" + StablePorts.next();
      assertThat(Outcome.of("store", "create", address, token).exitCode()).isZero();
      RelayJar relay = processes.startRelay();
      BeaconProcess bridge =
          processes
              .command("bridge", address, token, ofBridge, "--certificate-lifetime=30s")
              .launchedBy(launcher)
              .startReady(
                  "--relay=relay:" + relay.address().getPort(),
                  "--relay-pin=" + relay.readyLine().certificateSha256(),
                  "--service=db:" + port,
                  "--health-check=http://health:%d/v1/sys/health".formatted(store.port));
      String invitation = Outcome.of("invite", "shop", address, token).out().strip();
      BeaconProcess broker =
          processes
              .command("broker", "--invite=" + invitation, ofBroker)
              .launchedBy(launcher)
              .startReady("--listen=127.0.0.1:0");
      assertThat(call(broker)).isEqualTo(2);
      publish("127.0.0.3");
      Patience.until(PATIENCE, "callers follow the service", () -> call(broker) == 3);

      assertThat(new ProcessBuilder("mkfifo", folder.resolve("next").toString()).start().waitFor())
          .isZero();
      useNext();
      String certificate = status(ofBroker, "certificate");
      // Only a new connection needs a lookup.
      node.role = StandInStore.Role.SEALED;
      bridge.awaitErr("answers with status 503");
      Patience.until(
          PATIENCE,
          "the store is dialled again",
          () -> status(ofBridge, "problem").contains("the lookup of localhost"));
      node.role = StandInStore.Role.ACTIVE;

      Patience.until(
          PATIENCE, "a renewal", () -> !status(ofBroker, "certificate").equals(certificate));
      assertThat(call(broker)).isEqualTo(3);
      for (String name : List.of("relay", "localhost", "health", "db")) {
        Patience.until(
            PATIENCE,
            name + " is reported",
            () ->
                call(broker) == 3 && status(ofBridge, "problem").contains("the lookup of " + name));
      }
      bridge.awaitErr("warning: DNS fails: ");
      Patience.until(
          PATIENCE, "the health check passes", () -> status(ofBridge, "ready").endsWith("yes"));
      assertThat(Outcome.of("revoke", "shop", address, token).exitCode()).isZero();
      broker.awaitErr("revoked");
      assertThat(call(broker)).isEqualTo(-1);
    }
  }
}
