package org.beaconrelay.app.log;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.beaconrelay.app.fixtures.BeaconProcess;
import org.beaconrelay.app.fixtures.CountingService;
import org.beaconrelay.app.fixtures.InvitationFile;
import org.beaconrelay.app.fixtures.Outcome;
import org.beaconrelay.app.fixtures.Processes;
import org.beaconrelay.testing.Needs;
import org.beaconrelay.testing.Patience;
import org.beaconrelay.testing.StablePorts;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// The access log of a bridge, beside what its service has counted.
@Tag("slow")
@Timeout(value = 5, unit = TimeUnit.MINUTES)
final class AccessLogIT {
  private static final Duration PATIENCE = Duration.ofSeconds(60);
  private static final int CONNECTIONS = Integer.getInteger("beacon.connections", 400);
  private static final int KILLS = 3;

  @TempDir private Path folder;
  private Processes processes;
  private Processes.Command relayCommand;
  private Processes.Command bridgeWithoutLog;
  private Processes.Command bridgeCommand;
  private CountingService service;
  private List<String> launcher = List.of();

  @BeforeEach
  void startService() throws IOException {
    service = new CountingService();
    processes = new Processes(folder);
    String relay = "127.0.0.1:" + StablePorts.next();
    relayCommand = processes.command("relay", "--tls=off", "--listen=" + relay);
    bridgeWithoutLog =
        processes.command(
            "bridge",
            "--relay=" + relay,
            "--relay-tls=off",
            identity(),
            "--service=app=" + service.address(),
            "--drain-timeout=1s");
    bridgeCommand = bridgeWithoutLog.with("--access-log=" + folder.resolve("access.log"));
  }

  @AfterEach
  void stop() throws IOException {
    processes.close();
    service.close();
  }

  private String identity() {
    return "--identity=" + folder.resolve("bridge");
  }

  private InetSocketAddress startBroker(String name, String wanted) throws IOException {
    String invitation = Outcome.of("invite", name, "--services=app,down", identity()).out();
    int port = StablePorts.next();
    processes
        .command("broker", "--invite=" + InvitationFile.of(folder, invitation))
        .launchedBy(launcher)
        .startReady("--listen=127.0.0.1:%d=%s".formatted(port, wanted));
    return new InetSocketAddress(InetAddress.getLoopbackAddress(), port);
  }

  private List<Map<String, String>> lines(String event) {
    List<Map<String, String>> lines = new ArrayList<>();
    try {
      new LogReader((_, fields) -> !event.equals(fields.get("event")) || lines.add(fields))
          .read(folder.resolve("access.log"), _ -> {});
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return lines;
  }

  private void awaitLine(String event, String field, String value) {
    Patience.until(
        PATIENCE,
        "%s with %s".formatted(event, value),
        () -> lines(event).stream().anyMatch(line -> value.equals(line.get(field))));
  }

  private static void call(InetSocketAddress broker, int bytes) throws IOException {
    try (Socket caller = CountingService.connect(broker)) {
      assertThat(CountingService.answers(caller, bytes)).isTrue();
      caller.shutdownOutput();
      assertThat(caller.getInputStream().read()).isEqualTo(-1);
    }
  }

  @Test
  @Tag("long")
  void hasEveryConnectionAndByteWhileRelaysAreKilled() throws Exception {
    BeaconProcess relay = relayCommand.startReady();
    BeaconProcess bridge = bridgeCommand.startReady();
    InetSocketAddress broker = startBroker("cluster", "app");
    try (ExecutorService callers = Executors.newFixedThreadPool(32)) {
      List<Future<?>> calls = new ArrayList<>();
      for (int i = 0; i < CONNECTIONS; i++) {
        int bytes = 1 + i % 5_000;
        calls.add(
            callers.submit(
                () -> {
                  call(broker, bytes);
                  return null;
                }));
      }
      for (int kill = 1; kill <= KILLS; kill++) {
        calls.get(kill * CONNECTIONS / (KILLS + 1)).get();
        relay.kill();
        relay = relayCommand.startReady();
      }
      for (Future<?> call : calls) {
        call.get();
      }
    }
    // The bridge learns of an end after the caller, and drains for only a second.
    Patience.until(PATIENCE, "all have ended", () -> lines("closed").size() >= CONNECTIONS);
    bridge.terminate();
    assertThat(bridge.awaitExitCode()).isZero();

    List<Map<String, String>> closed = lines("closed");
    assertThat(closed)
        .hasSize(CONNECTIONS)
        .allSatisfy(
            line ->
                assertThat(line)
                    .containsEntry("broker", "cluster")
                    .containsEntry("service", "app")
                    .containsEntry("ending", "completed")
                    .containsEntry(
                        "bytes_from_service",
                        String.valueOf(2 * Long.parseLong(line.get("bytes_to_service")))));
    assertThat(
            closed.stream()
                .map(line -> line.get("port") + ":" + line.get("bytes_to_service"))
                .sorted()
                .toList())
        .isEqualTo(service.ended.stream().sorted().toList());
    assertThat(lines("opened").stream().map(line -> line.get("id")).sorted().toList())
        .isEqualTo(closed.stream().map(line -> line.get("id")).distinct().sorted().toList());
  }

  private long sum(String event, String field) {
    return lines(event).stream().mapToLong(line -> Long.parseLong(line.get(field))).sum();
  }

  @Test
  @Tag("system")
  void addsUpTheLinesOfABrokerThatIsOverItsLimit() throws Exception {
    relayCommand.startReady();
    String admin = "127.0.0.1:" + StablePorts.next();
    BeaconProcess bridge =
        bridgeCommand.startReady("--max-log-lines-per-broker=11", "--admin=" + admin);
    InetSocketAddress noisy = startBroker("noisy", "app");
    for (int i = 0; i < 50; i++) {
      call(noisy, 10);
    }
    call(startBroker("quiet", "app"), 7);
    awaitLine("closed", "broker", "quiet");
    try (InputStream metrics = URI.create("http://" + admin + "/metrics").toURL().openStream()) {
      // One line is for its certificate.
      assertThat(new String(metrics.readAllBytes(), StandardCharsets.UTF_8))
          .containsPattern("\nbeacon_bridge_access_log_lost_total 90(\\.0)?\n");
    }
    bridge.awaitErr("a broker has used up --max-log-lines-per-broker");
    bridge.terminate();
    assertThat(bridge.awaitExitCode()).isZero();

    assertThat(sum("omitted", "lines")).isEqualTo(90);
    assertThat(lines("opened").size() + sum("omitted", "opened")).isEqualTo(51);
    assertThat(sum("closed", "bytes_to_service") + sum("omitted", "bytes_to_service"))
        .isEqualTo(507);
  }

  /// As in the systemd unit, the bridge has umask 077 and no CAP_CHOWN.
  @Test
  @Needs(value = "setpriv", root = true)
  @Tag("system")
  void aGroupReadsOnAfterRotationsIfTheBridgeIsAMember() throws Exception {
    relayCommand.startReady();
    Path log = Files.createFile(folder.resolve("access.log"));
    Files.setAttribute(log, "unix:gid", 4242);
    Files.setAttribute(log, "unix:mode", 0640);
    String script = "umask 077; exec setpriv --groups=4242 --bounding-set=-chown \"$@\"";
    launcher = List.of("sh", "-c", script, "sh");
    bridgeCommand = bridgeCommand.launchedBy(launcher);
    BeaconProcess bridge = bridgeCommand.startReady("--retention=10m"); // a file for each second
    InetSocketAddress broker = startBroker("cluster", "app");
    Patience.until(PATIENCE, "a rotation", () -> !rotatedFiles().isEmpty());
    int before = rotatedFiles().size();
    call(broker, 1);
    Patience.until(PATIENCE, "another rotation", () -> rotatedFiles().size() > before);
    bridge.terminate();
    bridge.awaitExitCode();
    assertThat(Files.readAttributes(log, "unix:gid,mode"))
        .isEqualTo(Map.of("gid", 4242, "mode", 0100640));
    assertThat(Files.getAttribute(folder.resolve("access.log.lock"), "unix:mode"))
        .isEqualTo(0100600);

    Files.setAttribute(log, "unix:gid", 4243);
    bridge = bridgeCommand.startReady("--retention=10m");
    call(broker, 1);
    bridge.awaitErr("group 4243 can no longer read the log");
    bridge.terminate();
    bridge.awaitExitCode();
    // A line that is written in the next second goes to a rotated file, and an empty log stays.
    String newFile = bridge.err().replaceFirst("(?s).*?chmod 640 on (.*?)\\. Cannot.*", "$1");
    assertThat(Files.getAttribute(Path.of(newFile), "unix:mode")).isEqualTo(0100600);
  }

  private List<String> rotatedFiles() {
    return List.of(folder.toFile().list((_, name) -> name.startsWith("access.log.2")));
  }

  @Test
  void standardOutputHasOnlyJson() throws Exception {
    relayCommand.startReady();
    BeaconProcess bridge = bridgeWithoutLog.startReady("--access-log=stdout");
    call(startBroker("cluster", "app"), 1);
    bridge.terminate();
    Outcome outcome = bridge.awaitEnd();
    assertThat(outcome.out().lines().map(JsonLine::parse)).isNotEmpty().doesNotContain(Map.of());
    assertThat(outcome.err()).contains("\nready ", "\ndrain ", "\nstop ");
  }

  @Test
  void saysWhoWasRefusedAndHowConnectionsEnded() throws Exception {
    relayCommand.startReady();
    BeaconProcess bridge =
        bridgeCommand.startReady(
            "--service=db=" + service.address(), "--service=down=127.0.0.1:" + StablePorts.next());
    for (String wanted : List.of("db", "typo", "down")) {
      try (Socket caller = CountingService.connect(startBroker("for-" + wanted, wanted))) {
        assertThat(CountingService.answers(caller, 1)).isFalse();
      }
      awaitLine("refused", "service", wanted);
    }
    assertThat(
            lines("refused").stream()
                .map(line -> line.get("broker") + " " + line.get("reason"))
                .distinct())
        .containsExactly("for-db not_allowed", "for-typo no_such_service", "for-down unreachable");
    assertThat(bridge.err()).contains("broker for-db: it may not use the service \"db\"");

    InetSocketAddress broker = startBroker("revoked", "app");
    try (Socket reset = CountingService.connect(broker)) {
      assertThat(CountingService.answers(reset, 1)).isTrue();
      reset.setSoLinger(true, 0);
    }
    awaitLine("closed", "ending", "reset");
    try (Socket denied = CountingService.connect(broker);
        Socket stopped = CountingService.connect(startBroker("last", "app"))) {
      assertThat(CountingService.answers(denied, 1) && CountingService.answers(stopped, 1))
          .isTrue();
      Outcome.of("revoke", "revoked", identity());
      awaitLine("denied", "broker", "revoked");
      awaitLine("closed", "ending", "denied");
      bridge.terminate();
      bridge.awaitExitCode();
    }
    assertThat(lines("closed"))
        .hasSize(3)
        .last()
        .satisfies(line -> assertThat(line).containsEntry("ending", "stopped"));
    assertThat(lines("certified")).hasSize(5);
    assertThat(Outcome.of("retention", "--connection-log=" + folder.resolve("access.log")).out())
        .contains("records in");
  }
}
