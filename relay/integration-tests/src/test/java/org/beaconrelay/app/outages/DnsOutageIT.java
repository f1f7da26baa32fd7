package org.beaconrelay.app.outages;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import org.beaconrelay.app.fixtures.BeaconProcess;
import org.beaconrelay.app.fixtures.CountingService;
import org.beaconrelay.app.fixtures.EndpointFiles;
import org.beaconrelay.app.fixtures.InvitationFile;
import org.beaconrelay.app.fixtures.Outcome;
import org.beaconrelay.app.fixtures.Processes;
import org.beaconrelay.app.fixtures.RelayJar;
import org.beaconrelay.app.fixtures.Replicas;
import org.beaconrelay.base.pki.KeyedCertificate;
import org.beaconrelay.base.pki.OwnKeyManager;
import org.beaconrelay.protocol.Role;
import org.beaconrelay.testing.Patience;
import org.beaconrelay.testing.StablePorts;
import org.beaconrelay.testing.StandInStore;
import org.beaconrelay.testing.TestCertificates;
import org.beaconrelay.testing.TestCertificates.Issued;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// A bridge with one core knows its peers by name. A file replaces DNS, and a pipe replaces name
/// servers that answer late or never.
@Timeout(240)
@Tag("system")
final class DnsOutageIT {
  private static final Duration PATIENCE = Duration.ofMinutes(1);

  @TempDir private Path folder;

  private void publish(String service) throws IOException {
    Files.writeString(folder.resolve("next"), "127.0.0.1 relay store\n%s db\n".formatted(service));
    useNext();
  }

  private void useNext() throws IOException {
    Files.move(folder.resolve("next"), folder.resolve("hosts"), StandardCopyOption.ATOMIC_MOVE);
  }

  private void usePipe() throws IOException, InterruptedException {
    assertThat(new ProcessBuilder("mkfifo", folder.resolve("next").toString()).start().waitFor())
        .isZero();
    useNext();
  }

  private List<String> launcher() {
    return List.of(
        "env",
        "JDK_JAVA_OPTIONS=-XX:ActiveProcessorCount=1 -Djdk.net.hosts.file="
            + folder.resolve("hosts"));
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

  private Processes.Command endpoint(Processes processes, EndpointFiles files, String role) {
    return processes.command(role).with(files.options(role)).launchedBy(launcher());
  }

  @Test
  void aServiceLosesItsAddressAfterAnyFailure() throws Exception {
    int port = StablePorts.next();
    publish("127.0.0.2");
    try (Processes processes = new Processes(folder);
        ServerSocket _ = startService(2, port);
        ServerSocket _ = startService(3, port)) {
      RelayJar relay = processes.startRelay();
      EndpointFiles files = EndpointFiles.make(folder);
      String address = "--relay=relay:" + relay.address().getPort();
      String pin = "--relay-pin=" + relay.readyLine().certificateSha256();
      BeaconProcess bridge =
          endpoint(processes, files, "bridge").startReady(address, pin, "--service=db:" + port);
      BeaconProcess broker =
          endpoint(processes, files, "broker").startReady(address, pin, "--listen=127.0.0.1:0");
      assertThat(call(broker)).isEqualTo(2);

      Files.delete(folder.resolve("hosts")); // the error then does not say that a name is unknown
      Patience.until(PATIENCE, "callers fail", () -> call(broker) == -1);
      bridge.awaitErr("warning: DNS fails: ");
      assertThat(call(broker)).isEqualTo(-1);

      Files.writeString(folder.resolve("hosts"), "127.0.0.3 db\n"); // the relay needs no name
      Patience.until(PATIENCE, "callers follow the service", () -> call(broker) == 3);
    }
  }

  @Test
  void slowDnsFailsNoCaller() throws Exception {
    int port = StablePorts.next();
    usePipe();
    Process dns =
        new ProcessBuilder(
                "sh", "-c", "while (sleep 2; echo 127.0.0.2 db) >hosts; do sleep .5; done")
            .directory(folder.toFile())
            .start();
    try (Processes processes = new Processes(folder);
        ServerSocket _ = startService(2, port)) {
      RelayJar relay = processes.startRelay();
      EndpointFiles files = EndpointFiles.make(folder);
      BeaconProcess bridge =
          endpoint(processes, files, "bridge").through(relay).start("--service=db:" + port);
      BeaconProcess broker =
          endpoint(processes, files, "broker").through(relay).startReady("--listen=127.0.0.1:0");
      for (int i = 0; i < 10; i++) { // over more than one lookup
        assertThat(call(broker)).isEqualTo(2);
        Thread.sleep(400);
      }
      bridge.awaitErr("the lookup of db takes more than a second");
    } finally {
      List<ProcessHandle> children = dns.descendants().toList();
      dns.destroy();
      children.forEach(ProcessHandle::destroy);
    }
  }

  @Test
  void relayAndStoreNeedNoDnsForARenewalAndARevocation() throws Exception {
    int port = StablePorts.next();
    publish("127.0.0.2");
    Issued ca = TestCertificates.ca(_ -> {});
    Issued own = TestCertificates.leaf(ca, Role.BRIDGE, wanted -> wanted.dnsNames.add("store"));
    EndpointFiles files = new EndpointFiles(folder);
    files.write("ca", new KeyedCertificate(ca.key(), List.of(ca.certificate())));
    SSLContext tls = SSLContext.getInstance("TLS");
    tls.init(
        new KeyManager[] {new OwnKeyManager(own.key(), List.of(own.certificate()))}, null, null);
    try (Processes processes = new Processes(folder);
        ServerSocket _ = startService(2, port);
        StandInStore store = new StandInStore(tls)) {
      StandInStore.Node node = store.start("127.0.0.1", StandInStore.Role.ACTIVE);
      String address = "--identity-store=https://127.0.0.1:" + store.port;
      String name = "--store-server-name=store";
      String trust = "--store-ca=" + files.path("ca.pem");
      String token = "--store-token-file=" + Files.writeString(folder.resolve("token"), "token");
      String ofBridge = "--admin=127.0.0.1:" + StablePorts.next();
      String ofBroker = "--admin=127.0.0.1:" + StablePorts.next();
      assertThat(Outcome.of("store", "create", address, name, trust, token).exitCode()).isZero();
      RelayJar relay = processes.startRelay();
      BeaconProcess bridge =
          processes
              .command("bridge", trust, token, ofBridge, "--certificate-lifetime=30s")
              .launchedBy(launcher())
              .startReady(
                  "--identity-store=https://store:" + store.port,
                  "--relay=relay:" + relay.address().getPort(),
                  "--relay-pin=" + relay.readyLine().certificateSha256(),
                  "--service=127.0.0.2:" + port);
      String invitation = Outcome.of("invite", "shop", address, name, trust, token).out().strip();
      BeaconProcess broker =
          processes
              .command("broker", "--invite=" + InvitationFile.of(folder, invitation), ofBroker)
              .launchedBy(launcher())
              .startReady("--listen=127.0.0.1:0");
      assertThat(call(broker)).isEqualTo(2);

      // Only a new connection needs a lookup.
      store.closesConnections = true;
      Files.writeString(folder.resolve("hosts"), "");
      node.role = StandInStore.Role.SEALED;
      awaitProblem(ofBridge, "the lookup of store has failed");
      usePipe();
      String certificate = status(ofBroker, "certificate");
      node.role = StandInStore.Role.ACTIVE;

      Patience.until(
          PATIENCE, "a renewal", () -> !status(ofBroker, "certificate").equals(certificate));
      awaitProblem(ofBridge, "the lookup of relay");
      assertThat(call(broker)).isEqualTo(2);
      bridge.awaitErr("warning: DNS fails: ");
      assertThat(Outcome.of("revoke", "shop", address, name, trust, token).exitCode()).isZero();
      broker.awaitErr("revoked");
      assertThat(call(broker)).isEqualTo(-1);
    }
  }

  @Test
  void aReplicaFindsAnotherAtItsLastAddress() throws Exception {
    Replicas.issueCertificate(folder);
    String address = Replicas.clusterAddress(1).getHostString();
    Files.writeString(folder.resolve("hosts"), address + " other\n");
    try (RelayJar first = startReplica(0, "other")) {
      // The other one knows only its own address, so it has to be found.
      try (RelayJar other = startReplica(1, address)) {
        Replicas.awaitMembers(other, 2);
        Files.writeString(folder.resolve("hosts"), "");
        first.awaitErr("warning: DNS fails: ");
      }
      try (RelayJar restarted = startReplica(1, address)) {
        Replicas.awaitMembers(restarted, 2);
      }
    }
  }

  private RelayJar startReplica(int index, String peers) throws IOException {
    InetSocketAddress listen = Replicas.clusterAddress(index);
    List<String> options = new ArrayList<>(Replicas.clusterOptions(folder, listen, peers));
    options.addAll(List.of("--admin", "127.0.0.1:0"));
    return RelayJar.readyBy(launcher(), folder, options.toArray(String[]::new));
  }

  private static void awaitProblem(String admin, String text) {
    Patience.until(PATIENCE, text, () -> status(admin, "problem").contains(text));
  }
}
