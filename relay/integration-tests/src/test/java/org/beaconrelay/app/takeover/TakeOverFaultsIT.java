package org.beaconrelay.app.takeover;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.File;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.beaconrelay.app.fixtures.BeaconProcess;
import org.beaconrelay.app.fixtures.Programs;
import org.beaconrelay.app.terminal.ExitCode;
import org.beaconrelay.testing.Needs;
import org.beaconrelay.testing.Patience;
import org.beaconrelay.testing.StablePorts;
import org.beaconrelay.testing.TestPair;
import org.beaconrelay.testing.Tools;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Until the next process has taken over, nothing that it does or suffers harms the first one.
///
/// A broker without a relay is no worse than another one, so most tests need only two processes.
@Tag("system")
final class TakeOverFaultsIT extends TakeOverFixture {
  private static final String REPLACED = "another process takes";
  private static final String SERVE =
      Path.of("../../deploy/systemd/serve").toAbsolutePath().toString();

  // ---- the connection between the two

  @Test
  @Needs("prlimit")
  void aFailedAcceptPreventsNoTakeOver() throws Exception {
    BeaconProcess first = startReady("broker");
    int limit = first.figures().maxDescriptors();
    limitDescriptors(first, 3);
    BeaconProcess next = start("broker");
    first.awaitErr("at the next restart: too many open files");
    limitDescriptors(first, limit);
    next.awaitReady();
    assertEnds(first);
  }

  @Test
  @Needs("prlimit")
  void aProcessWithoutAFreeDescriptorSaysSoAndEnds() throws Exception {
    BeaconProcess first = startReady("broker");
    BeaconProcess next = startUntilItAsks(first);
    limitDescriptors(next, 3);
    first.signal("CONT");
    assertFails(next, "no offer: too many open files");
    assertGoesOn(first);
  }

  @Test
  void aSignalThatInterruptsAWaitPreventsNoTakeOver() throws Exception {
    BeaconProcess first = startReady("broker");
    BeaconProcess next = startUntilItAsks(first);
    for (int i = 0; i < 3; i++) {
      // The kernel prefers the thread whose number it gets.
      for (String thread : threads(next, "java")) {
        Programs.run(folder, "sh", "-c", "kill -s HUP " + thread);
      }
    }
    first.signal("CONT");
    next.awaitReady();
    assertEnds(first);
  }

  @Test
  void aPauseOfBothProcessesKillsNeither() throws Exception {
    BeaconProcess first = startReady("broker");
    BeaconProcess next = startUntilItAsks(first);
    next.signal("STOP");
    Thread.sleep(10_500); // longer than it waits for an answer
    next.signal("CONT");
    Thread.sleep(200);
    first.signal("CONT");
    next.awaitReady();
    assertEnds(first);
  }

  @Test
  void aProcessThatIsStillStartingGetsMoreTime() throws Exception {
    BeaconProcess first = startReady("broker");
    first.signal("STOP");
    Files.createFile(folder.resolve("run-broker/starting." + first.figures().pid()));
    BeaconProcess next = startUntilItAsks(first);
    Thread.sleep(10_500); // longer than it waits for another process
    first.signal("CONT");
    next.awaitReady();
    assertEnds(first);
  }

  // ---- the last moment

  @Test
  @Needs("mkfifo")
  void aProcessThatHasGotSigtermDoesNotTakeOver() throws Exception {
    BeaconProcess first = startReady("broker", "--wait-timeout", "100ms");
    Path gate = closeGate("broker", first);
    int port = StablePorts.next();
    BeaconProcess next =
        start("broker", "--listen", loopback(brokerPort, port), "--drain-timeout", "2s");
    try (Socket _ = connectWhenBound(port)) { // would keep it alive during its drain
      next.terminate();
      Patience.until(PATIENCE, "its stop", () -> !threads(next, "beacon-stop").isEmpty());
      try (RandomAccessFile _ = new RandomAccessFile(gate.toFile(), "rw")) {
        assertEnds(next);
      }
    }
    assertGoesOn(first);
    startReady("broker");
    assertEnds(first);
  }

  /// systemd does not run the `ExecStop=` of a unit that is starting, so there is no file
  /// `restart`.
  @Test
  @Needs("mkfifo")
  void aSecondRestartSparesAProcessThatTakesOver() throws Exception {
    BeaconProcess first = startReady("broker");
    Path gate = closeGate("broker", first);
    int port = StablePorts.next();
    wrapper = List.of("NOTIFY_SOCKET=" + folder.resolve("systemd"), SERVE);
    BeaconProcess serve =
        start("broker", "--listen", loopback(brokerPort, port), "--log-level=debug");
    connectWhenBound(port).close();
    ProcessHandle next = childOf(serve);
    try {
      serve.terminate();
      assertThat(serve.awaitExitCode()).isEqualTo(ExitCode.OK);
      try (RandomAccessFile _ = new RandomAccessFile(gate.toFile(), "rw")) {
        assertEnds(first);
      }
      new Socket(LOOPBACK, brokerPort).close();
      serve.awaitErr("STATUS=");
      assertThat(serve.err()).as("systemd waits for the next process").doesNotContain("READY=1");
    } finally {
      next.destroyForcibly();
    }
  }

  @Test
  void aStopEndsAProcessThatHasTakenOver() throws Exception {
    startReady("broker");
    wrapper = List.of(SERVE);
    BeaconProcess serve = startReady("broker");
    ProcessHandle next = childOf(serve);
    try {
      Path starting = folder.resolve("run-broker/starting." + next.pid());
      Patience.until(PATIENCE, "the end of its start", () -> Files.notExists(starting));
      serve.terminate();
      assertEnds(serve);
      assertThat(next.isAlive()).isFalse();
    } finally {
      next.destroyForcibly();
    }
  }

  @Test
  @Needs("mkfifo")
  void aBridgePublishesItsRelaysOnlyAfterTheTakeOver() throws Exception {
    Path identity = folder.resolve("identity");
    startReady("relay");
    BeaconProcess first = startReady("bridge", "--identity", identity.toString());
    String published = Files.readString(identity.resolve("relay"));
    Path gate = closeGate("bridge", first);

    relay = "localhost:" + relayPort;
    BeaconProcess next = start("bridge", "--identity", identity.toString());
    Path socket = folder.resolve("run-bridge/successor." + next.figures().pid());
    Patience.until(PATIENCE, "its socket", () -> Files.exists(socket));
    Thread.sleep(200); // until it is at the gate
    assertThat(identity.resolve("relay")).hasContent(published);

    try (RandomAccessFile _ = new RandomAccessFile(gate.toFile(), "rw")) {
      next.awaitReady();
    }
    assertThat(identity.resolve("relay")).content().contains(relay);
  }

  @ParameterizedTest
  @ValueSource(strings = {"relay", "broker"})
  @Needs("mkfifo")
  void aProcessThatIsKilledBeforeItTakesOverHasAcceptedNobody(String role) throws Exception {
    BeaconProcess first = startReady(role);
    closeGate(role, first);
    int shared = role.equals("relay") ? relayPort : brokerPort;
    int added = StablePorts.next();
    String both = loopback(shared, added);
    BeaconProcess next;
    if (role.equals("relay")) {
      relay = both;
      next = start(role);
    } else {
      next = start(role, "--listen", both);
    }
    connectWhenBound(added).close();
    first.signal("STOP");
    try (Socket caller = new Socket(LOOPBACK, shared)) {
      caller.setSoTimeout(300);
      assertThatThrownBy(caller.getInputStream()::read).isInstanceOf(SocketTimeoutException.class);
      next.kill();
      first.signal("CONT");
      assertThatThrownBy(caller.getInputStream()::read).isInstanceOf(SocketTimeoutException.class);
    }
  }

  // ---- an admin port that cannot be shared

  @Test
  void aRelayThatFailsChangesNoSocketOption() throws Exception {
    int admin = StablePorts.next();
    BeaconProcess first = startReady("relay", "--admin", loopback(admin), "--require-proof", "off");
    try (ServerSocket _ = occupy(admin)) {
      assertFails(
          start("relay", "--admin", "0.0.0.0:" + admin, "--keepalive", "1000s,10s,3"),
          "for the admin port");
    }
    relay = loopback(relayPort, admin);
    assertFails(start("relay", "--keepalive", "1000s,10s,3"), "address already in use");

    try (TestPair _ = TestPair.open(first.readyLine().address())) {
      Patience.until(PATIENCE, "keepalive timers", () -> keepaliveSeconds().size() == 2);
      assertThat(keepaliveSeconds()).allMatch(seconds -> seconds <= 30);
    }
  }

  @Test
  void aBridgeThatFailsHasTakenNoBroker() throws Exception {
    int admin = StablePorts.next();
    startReady("relay");
    startReady("bridge", "--admin", loopback(admin));
    try (ServerSocket _ = occupy(admin)) {
      BeaconProcess next = start("bridge", "--admin", "0.0.0.0:" + admin);
      assertFails(next, "for the admin port");
      assertThat(next.err()).doesNotContain("connected to");
    }
  }

  // ---- Unix domain sockets

  @Test
  void aRestartRepairsSocketFiles() throws Exception {
    Path kept = folder.resolve("kept");
    Path deleted = folder.resolve("deleted");
    Path dead = folder.resolve("dead");
    BeaconProcess first =
        startReady("broker", "--listen", unix(kept, deleted, dead), "--wait-timeout", "100ms");
    Object inode = Files.getAttribute(kept, "unix:ino");
    Files.delete(deleted);
    replaceWithSocket(dead).close();

    startReady("broker", "--listen", unix(kept, deleted, dead), "--socket-mode", "660");
    assertEnds(first);
    for (Path file : List.of(kept, deleted, dead)) {
      SocketChannel.open(UnixDomainSocketAddress.of(file)).close();
      assertThat(mode(file)).isEqualTo("rw-rw----");
    }
    assertThat(Files.getAttribute(kept, "unix:ino"))
        .as("a container can mount it")
        .isEqualTo(inode);
  }

  @Test
  void aBrokerThatFailsChangesNoSocketFile() throws Exception {
    Path kept = folder.resolve("kept");
    Path taken = folder.resolve("taken");
    Path added = folder.resolve("added");
    BeaconProcess first =
        startReady("broker", "--listen", unix(kept, taken), "--socket-mode", "600");
    String all = unix(added, kept, taken);

    try (ServerSocketChannel _ = replaceWithSocket(taken)) {
      BeaconProcess next = start("broker", "--listen", all, "--socket-mode", "666");
      Patience.until(PATIENCE, "the reason", () -> next.err().contains("another program listens"));
      assertFails(next, taken.toString());
    }
    Files.delete(taken);
    Files.writeString(taken, "precious");
    assertFails(start("broker", "--listen", all, "--socket-mode", "666"), "no socket");

    assertThat(taken).hasContent("precious");
    assertThat(added).doesNotExist();
    assertThat(mode(kept)).isEqualTo("rw-------");
    SocketChannel.open(UnixDomainSocketAddress.of(kept)).close();
    assertThat(first.err()).doesNotContain(REPLACED);
  }

  @Test
  void aFirstStartNamesTheOptionThatIsWrong() throws Exception {
    Path file = folder.resolve("callers");
    assertFails(
        start("broker", "--listen", unix(file), "--socket-group", "no-such-group"),
        "with --socket-group");
    Files.createFile(file);
    assertFails(start("broker", "--listen", unix(file)), "with --listen");
  }

  @Test
  @Needs("mkfifo")
  void socketAccessChangesOnlyWithTheTakeOver() throws Exception {
    Path file = folder.resolve("callers");
    BeaconProcess first = startReady("broker", "--listen", unix(file), "--socket-mode", "600");
    assertFails(
        start("broker", "--listen", unix(file), "--socket-group", "no-such-group"),
        "no-such-group");

    closeGate("broker", first);
    int port = StablePorts.next();
    BeaconProcess next =
        start("broker", "--listen", unix(file) + "," + loopback(port), "--socket-mode", "666");
    connectWhenBound(port).close();
    Thread.sleep(200); // until it is at the gate
    next.kill();
    assertThat(mode(file)).isEqualTo("rw-------");
  }

  @Test
  void aRestartWithoutSocketModeClosesTheFileAgain() throws Exception {
    Path file = folder.resolve("callers");
    wrapper = List.of("sh", "-c", "umask 077; exec \"$0\" \"$@\"");
    startReady("broker", "--listen", unix(file), "--socket-mode", "666");

    startReady("broker", "--listen", unix(file));

    assertThat(mode(file)).isEqualTo("rwx------");
  }

  /// Without a bridge, the first broker would keep such a caller for its `--wait-timeout`.
  @Test
  void aTakeOverIsNoCallerOfAUnixSocket() throws Exception {
    String file = unix(folder.resolve("callers"));
    BeaconProcess first = startReady("broker", "--listen", file);
    BeaconProcess second = startReady("broker", "--listen", file);
    startReady("broker", "--listen", file);
    first.awaitErr("0 are open here");
    second.awaitErr("0 are open here");
  }

  // ---- helpers

  private static ProcessHandle childOf(BeaconProcess serve) {
    return ProcessHandle.of(serve.figures().pid()).orElseThrow().children().findAny().orElseThrow();
  }

  private static void assertFails(BeaconProcess process, String why) throws InterruptedException {
    assertThat(process.awaitExitCode()).isEqualTo(ExitCode.UNAVAILABLE);
    assertThat(process.err()).contains(why);
  }

  private void assertGoesOn(BeaconProcess broker) throws IOException {
    assertThat(broker.err()).doesNotContain(REPLACED);
    new Socket(LOOPBACK, brokerPort).close();
  }

  /// Suspends the first broker, and starts one that then waits for its offer.
  private BeaconProcess startUntilItAsks(BeaconProcess first) throws Exception {
    first.signal("STOP");
    BeaconProcess next = start("broker");
    String name = folder.resolve("run-broker/.successor." + first.figures().pid()).toString();
    Patience.until(
        PATIENCE,
        "a connection in the queue, which has the name of the listening socket",
        () -> lines(Path.of("/proc/net/unix")).filter(line -> line.endsWith(name)).count() == 2);
    return next;
  }

  /// The next process writes this file just before it takes over. As a named pipe, it holds that
  /// process until the test opens it.
  private Path closeGate(String role, BeaconProcess first) throws Exception {
    Path gate = folder.resolve("run-" + role).resolve(".finishing." + first.figures().pid());
    Programs.run(folder, Tools.find("mkfifo"), gate.toString());
    return gate;
  }

  /// The numbers of the threads with this name.
  private static List<String> threads(BeaconProcess process, String name) {
    File[] all = new File("/proc/%d/task".formatted(process.figures().pid())).listFiles();
    List<String> found = new ArrayList<>();
    for (File thread : requireNonNull(all)) {
      try {
        if (Files.readString(thread.toPath().resolve("comm")).strip().equals(name)) {
          found.add(thread.getName());
        }
      } catch (IOException _) {
        // The thread has just ended.
      }
    }
    return found;
  }

  /// The time until the next keepalive probe of each link at the relay: proc_net_tcp(5).
  private List<Long> keepaliveSeconds() {
    return lines(Path.of("/proc/net/tcp"))
        .map(line -> line.strip().split(" +", -1))
        .filter(row -> row[1].endsWith(":%04X".formatted(relayPort)) && row[5].startsWith("02:"))
        .map(row -> Long.parseLong(row[5].substring(3), 16) / 100)
        .toList();
  }

  private static Stream<String> lines(Path file) {
    try {
      return Files.readAllLines(file, ISO_8859_1).stream();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static Socket connectWhenBound(int port) throws Exception {
    long endNs = System.nanoTime() + PATIENCE.toNanos();
    while (true) {
      try {
        return new Socket(LOOPBACK, port);
      } catch (ConnectException e) {
        if (System.nanoTime() - endNs > 0) {
          throw e;
        }
        Thread.sleep(10);
      }
    }
  }

  /// Keeps a process from listening at this port of all addresses.
  private static ServerSocket occupy(int port) throws IOException {
    return new ServerSocket(port, 1, InetAddress.ofLiteral("127.0.0.2"));
  }

  private static ServerSocketChannel replaceWithSocket(Path file) throws IOException {
    Files.delete(file);
    return ServerSocketChannel.open(StandardProtocolFamily.UNIX)
        .bind(UnixDomainSocketAddress.of(file));
  }

  private static String mode(Path file) throws IOException {
    return PosixFilePermissions.toString(Files.getPosixFilePermissions(file));
  }

  private static String loopback(Integer... ports) {
    return Stream.of(ports).map(port -> "127.0.0.1:" + port).collect(Collectors.joining(","));
  }

  private static String unix(Path... files) {
    return Stream.of(files).map(file -> "unix:" + file).collect(Collectors.joining(","));
  }
}
