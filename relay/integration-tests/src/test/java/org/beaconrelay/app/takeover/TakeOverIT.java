package org.beaconrelay.app.takeover;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.StandardSocketOptions;
import java.net.URI;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.beaconrelay.app.fixtures.BeaconProcess;
import org.beaconrelay.app.fixtures.InvitationFile;
import org.beaconrelay.app.fixtures.Replicas;
import org.beaconrelay.app.fixtures.Stalls;
import org.beaconrelay.app.terminal.ExitCode;
import org.beaconrelay.machines.Timeouts;
import org.beaconrelay.testing.Patience;
import org.beaconrelay.testing.RotatedLog;
import org.beaconrelay.testing.StablePorts;
import org.beaconrelay.testing.TestPair;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/// A second process of each service takes over from the first one, as systemd starts it at a
/// restart.
@ExtendWith(Stalls.class)
@Tag("slow")
final class TakeOverIT extends TakeOverFixture {
  @Test
  void noCallerNoticesThatAllProcessesAreReplaced() throws Exception {
    String[] admin = {"--admin", "127.0.0.1:" + StablePorts.next()};
    BeaconProcess relay = startReady("relay");
    BeaconProcess bridge = startReady("bridge");
    BeaconProcess broker = startReady("broker", admin);
    InetSocketAddress address = broker.readyLine().address();
    requests.startThrough(address);
    try (Socket open = new Socket(address.getAddress(), address.getPort())) {
      Thread.sleep(1_000);
      BeaconProcess nextBroker = startReady("broker", admin);
      assertThat(nextBroker.readyLine().value("admin")).isEqualTo(admin[1]);
      startReady("bridge");
      startReady("relay");
      assertEnds(relay);
      Thread.sleep(1_000);

      open.getOutputStream().write("1\n".getBytes(US_ASCII));
      assertThat(open.getInputStream().readAllBytes()).isEqualTo("done".getBytes(US_ASCII));
    }
    assertEnds(bridge);
    assertEnds(broker);
    requests.assertNoneFailed();
  }

  /// A next process that is killed in the middle of a take-over has deleted that socket.
  @Test
  void aProcessThatHasLostItsSocketCanStillBeReplaced() throws Exception {
    BeaconProcess first = startReady("relay");
    Path socket;
    try (Stream<Path> files = Files.list(folder.resolve("run-relay"))) {
      socket =
          files
              .filter(file -> file.getFileName().toString().startsWith("successor."))
              .findAny()
              .orElseThrow();
    }
    Files.delete(socket);
    Patience.until(PATIENCE, "the socket", () -> Files.exists(socket));

    startReady("relay");
    assertEnds(first);
  }

  @Test
  @Tag("system")
  void theFirstProcessServesWhileTheNextOneCannot() throws Exception {
    startReady("relay");
    startReady("bridge");
    BeaconProcess broker = startReady("broker");
    requests.startThrough(broker.readyLine().address());
    BeaconProcess wrong = start("broker", "--max-connections", "no-number");
    assertThat(wrong.awaitEnd().exitCode()).isNotEqualTo(ExitCode.OK);
    relay = "127.0.0.1:" + StablePorts.next(); // nobody listens there
    BeaconProcess lost = start("broker");
    lost.awaitErr("no connection to relay " + relay);
    int enough = requests.answered() + 100;
    Patience.until(PATIENCE, "further answers", () -> requests.answered() > enough);
    lost.terminate();
    lost.awaitEnd();
    requests.assertNoneFailed();
  }

  @Test
  void aProcessThatHangsIsReplaced() throws Exception {
    BeaconProcess first = startReady("relay");
    first.signal("STOP");
    startReady("relay");
    assertThat(first.awaitExitCode()).isNotEqualTo(ExitCode.OK);
  }

  @Test
  void aProcessThatHangsDuringTheTakeOverIsReplaced() throws Exception {
    BeaconProcess relay = startReady("relay");
    startReady("bridge");
    BeaconProcess first = startReady("broker");
    first.awaitErr("connected to bridge");
    int laterPort = StablePorts.next();
    this.relay += ",127.0.0.1:" + laterPort;
    relay.signal("STOP"); // the next broker has to wait for it
    BeaconProcess next = start("broker");
    next.awaitErr("127.0.0.1:" + laterPort); // it has the offer
    first.signal("STOP");
    relay.signal("CONT");
    next.awaitReady();
    assertThat(first.awaitExitCode()).isNotEqualTo(ExitCode.OK);
  }

  @Test
  void aServiceThatIsDownAnywayPreventsNoTakeOver() throws Exception {
    startReady("relay");
    String[] down = {"--service", "down=127.0.0.1:" + StablePorts.next()};
    BeaconProcess first = startReady("bridge", down);
    startReady("bridge", down);
    assertEnds(first);
  }

  @Test
  @Tag("system")
  void aServiceThatHasDiedUnnoticedPreventsNoTakeOver() throws Exception {
    startReady("relay");
    String[] options;
    BeaconProcess first;
    try (ServerSocket service = new ServerSocket(StablePorts.next(), 9, LOOPBACK)) {
      options = new String[] {"--service", "idle=127.0.0.1:" + service.getLocalPort()};
      startReady("bridge", options);
      first = startReady("bridge", options); // only after it has found the service
    }
    BeaconProcess next = start("bridge", options);
    Patience.until(
        Duration.ofSeconds(60),
        "a result",
        () -> first.err().contains("another process takes") || next.err().contains("not applied"));
    if (next.err().contains("not applied")) {
      // On a busy host, the check of the service can end after the offer. systemd then tries again.
      startReady("bridge", options);
    }
    assertEnds(first);
  }

  /// The earlier bridge waits at the relay for a broker that has died, and a relay pairs the newest
  /// link.
  @Test
  @Tag("system")
  void aBridgeThatFinishesKeepsNoBrokerFromEnrolling() throws Exception {
    startReady("relay");
    String[] identity = {"--identity", folder.resolve("identity").toString()};
    BeaconProcess earlier = startReady("bridge", identity);
    BeaconProcess invite =
        BeaconProcess.start(
            List.of(), folder, List.of("invite", "pods", "--reusable", identity[0], identity[1]));
    String[] invitation = {"--invite", InvitationFile.of(folder, invite.awaitEnd().out())};
    BeaconProcess dead = startReady("broker", invitation);
    try (Socket open = new Socket(LOOPBACK, brokerPort)) {
      open.getOutputStream().write('1');
      dead.awaitErr("connected to bridge");
      startReady("bridge", identity);
      earlier.awaitErr("1 are open here");
      dead.kill();
      earlier.awaitErr("waits for another tunnel");
    }
    Thread.sleep(
        Timeouts.STEP_ASIDE_MS + 2 * Timeouts.LINK_RENEWAL_MS); // its links are the newest then
    BeaconProcess next = startReady("broker", invitation);
    next.awaitErr("connected to bridge");
    assertThat(next.err()).doesNotContain("cannot get");
  }

  @Test
  void aRelayWithReplicasTakesOverAndWatchesTheEarlierOne() throws Exception {
    String admin = "127.0.0.1:" + StablePorts.next();
    BeaconProcess first = startReady("relay", "--admin", admin, "--require-proof", "off");
    Replicas.issueCertificate(folder);
    List<String> options = new ArrayList<>(List.of("--admin", admin));
    options.addAll(Replicas.clusterOptions(folder, 0));
    InetSocketAddress address = first.readyLine().address();
    try (TestPair _ = TestPair.open(address)) { // lets the first one drain for a while
      BeaconProcess next = startReady("relay", options.toArray(String[]::new));
      first.signal("STOP");
      assertThat(status(admin)).contains("finishes 1 connections");
      assertIsNotShared(relayPort);

      next.awaitErr("which hangs");
    }
  }

  private static void assertIsNotShared(int port) throws IOException {
    try (ServerSocket other = new ServerSocket()) {
      other.setOption(StandardSocketOptions.SO_REUSEPORT, true);
      assertThatThrownBy(() -> other.bind(new InetSocketAddress(LOOPBACK, port)))
          .isInstanceOf(BindException.class);
    }
  }

  @Test
  @Tag("system")
  void aTakeOverThatFailsChangesNothing() throws Exception {
    startReady("relay");
    startReady("bridge", "--service", "vault=" + requests.service());
    Path socket = folder.resolve("callers");
    String tcp = "127.0.0.1:" + brokerPort;
    String listen = "unix:%s=vault,%s=vault".formatted(socket, tcp);
    startReady("broker", "--listen", listen, "--socket-mode", "600");
    requests.startThrough(new InetSocketAddress(LOOPBACK, brokerPort));

    String busy = "127.0.0.1:" + relayPort;
    BeaconProcess inUse =
        start("broker", "--listen", "unix:%s=vault,%s=vault".formatted(socket, busy));
    assertThat(inUse.awaitEnd().exitCode()).isEqualTo(ExitCode.UNAVAILABLE);
    BeaconProcess typo =
        start(
            "broker",
            "--listen",
            "unix:%s=valut,%s=valut".formatted(socket, tcp),
            "--socket-mode",
            "666");
    Patience.until(
        Duration.ofSeconds(60),
        "the reason",
        () -> typo.err().contains("goes on: no bridge offers the service"));
    assertThat(typo.awaitEnd().exitCode()).isEqualTo(ExitCode.UNAVAILABLE);

    assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(socket)))
        .isEqualTo("rw-------");
    requests.assertNoneFailed();
    assertIsNotShared(brokerPort);
  }

  @Test
  void theAddressOfAPortCanChange() throws Exception {
    BeaconProcess firstRelay = startReady("relay");
    BeaconProcess first = startReady("broker", "--listen", "127.0.0.1:" + brokerPort);
    startReady("broker", "--listen", "0.0.0.0:" + brokerPort);
    relay = "0.0.0.0:" + relayPort;
    startReady("relay");
    assertEnds(first);
    assertEnds(firstRelay);
    new Socket(InetAddress.ofLiteral("127.0.0.2"), brokerPort).close();
    new Socket(InetAddress.ofLiteral("127.0.0.2"), relayPort).close();
  }

  @Test
  @Tag("system")
  void earlierProcessesAreShownAndLimited() throws Exception {
    startReady("relay");
    startReady("bridge");
    String admin = "127.0.0.1:" + StablePorts.next();
    List<BeaconProcess> brokers = new ArrayList<>();
    List<Socket> open = new ArrayList<>();
    for (int i = 0; i < 5; i++) {
      brokers.add(startReady("broker", "--admin", admin, "--drain-timeout", "1s"));
      open.add(new Socket(LOOPBACK, brokerPort));
    }
    assertEnds(brokers.getFirst());
    Patience.until(
        PATIENCE,
        "three in the status",
        () ->
            status(admin).lines().filter(line -> line.endsWith("finishes 1 connections")).count()
                == 3);
    for (Socket socket : open) {
      socket.close();
    }
  }

  private static String status(String admin) {
    try (InputStream in = URI.create("http://" + admin + "/status.txt").toURL().openStream()) {
      return new String(in.readAllBytes(), US_ASCII);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /// Only one process at a time may write to the connection log.
  @Test
  void bothRelaysLogTheirLinks() throws Exception {
    Path log = folder.resolve("log");
    String[] options = {"--connection-log", log.toString()};
    BeaconProcess first = startReady("relay", options);
    new Socket(LOOPBACK, relayPort).close();
    Patience.until(PATIENCE, "a record", () -> !RotatedLog.lines(log).isEmpty());
    BeaconProcess next = startReady("relay", options);
    new Socket(LOOPBACK, relayPort).close();
    assertEnds(first);
    Patience.until(PATIENCE, "both records", () -> RotatedLog.lines(log).size() == 2);
    assertThat(next.err()).isEmpty();
  }

  @Test
  void aRelayThatStopsWaitsForTheLogOfTheEarlierOne() throws Exception {
    Path log = folder.resolve("log");
    String[] options = {"--connection-log", log.toString(), "--require-proof", "off"};
    BeaconProcess first = startReady("relay", options);
    BeaconProcess next;
    try (TestPair _ = TestPair.open(first.readyLine().address())) {
      next = startReady("relay", options);
      TestPair.open(next.readyLine().address()).close();
      next.terminate();
      next.awaitLine("drain");
    }
    assertEnds(next);
    assertThat(RotatedLog.lines(log)).hasSize(4);
  }

  @Test
  @Tag("system")
  void onlyAnEarlierProcessThatHangsIsKilled() throws Exception {
    startReady("relay");
    startReady("bridge");
    startReady("broker");
    try (Socket atHealthy = new Socket(LOOPBACK, brokerPort)) {
      BeaconProcess hung = startReady("broker");
      try (Socket _ = new Socket(LOOPBACK, brokerPort)) {
        BeaconProcess next = startReady("broker");
        hung.signal("STOP");
        Thread.sleep(Duration.ofSeconds(25)); // a pause that must reset nobody
        assertThat(next.err()).doesNotContain("which hangs");
        next.awaitErr("which hangs");
        assertThat(hung.awaitExitCode()).isNotEqualTo(ExitCode.OK);
      }
      atHealthy.getOutputStream().write("1\n".getBytes(US_ASCII));
      assertThat(atHealthy.getInputStream().readAllBytes()).isEqualTo("done".getBytes(US_ASCII));
    }
  }

  @Test
  void aUnixSocketStaysInPlace() throws Exception {
    startReady("relay");
    startReady("bridge");
    Path socket = folder.resolve("callers");
    String[] options = {"--listen", "unix:" + socket};
    BeaconProcess first = startReady("broker", options);
    startReady("broker", options);
    assertEnds(first);
    try (SocketChannel caller = SocketChannel.open(UnixDomainSocketAddress.of(socket))) {
      caller.write(ByteBuffer.wrap("1\n".getBytes(US_ASCII)));
      ByteBuffer answer = ByteBuffer.allocate(4);
      while (answer.hasRemaining()) {
        assertThat(caller.read(answer)).isPositive();
      }
      assertThat(answer.array()).isEqualTo("done".getBytes(US_ASCII));
    }
  }

  /// systemd deletes the runtime directory when it stops a service.
  @Test
  void anOldProcessEndsWithItsService() throws Exception {
    startReady("relay");
    startReady("bridge");
    BeaconProcess broker = startReady("broker", "--drain-timeout", "1s");
    InetSocketAddress address = broker.readyLine().address();
    try (Socket open = new Socket(address.getAddress(), address.getPort())) {
      BeaconProcess next = startReady("broker");
      next.kill();
      try (var files = Files.list(folder.resolve("run-broker"))) {
        for (Path file : files.toList()) {
          Files.delete(file);
        }
      }
      Files.delete(folder.resolve("run-broker"));
      assertThatThrownBy(open.getInputStream()::read).hasMessage("Connection reset");
      assertEnds(broker);
    }
  }
}
