package org.beaconrelay.app;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicInteger;
import org.beaconrelay.protocol.Role;
import org.beaconrelay.testing.StablePorts;
import org.beaconrelay.testing.StandInStore;
import org.beaconrelay.testing.TestCertificates;
import org.beaconrelay.testing.TestCertificates.Issued;

/// A relay, a bridge with a store and a health check, and a broker, from the files of `beacon
/// setup`. Each part can get other options, or another clock.
///
/// **Owns:** their processes and servers.
final class FaultySite implements AutoCloseable {
  static final String RELAY = "relay";
  static final String BRIDGE = "bridge";
  static final String BROKER = "broker";

  final Path folder;
  final StandInStore store = new StandInStore(null);
  final StandInStore.Node node = store.start("127.0.0.1", StandInStore.Role.ACTIVE);
  final AtomicInteger healthStatus = new AtomicInteger(200);

  final Issued ca = TestCertificates.ca(wanted -> wanted.subject = "CN=root");
  final LoopbackServer expiredService;

  private final LoopbackServer service;
  private final LoopbackServer health =
      LoopbackServer.start(
          client -> {
            if (client.getInputStream().read() >= 0) {
              client
                  .getOutputStream()
                  .write(
                      "HTTP/1.1 %d X\r\nConnection: close\r\nContent-Length: 0\r\n\r\n"
                          .formatted(healthStatus.get())
                          .getBytes(US_ASCII));
              LoopbackServer.READING.serve(client);
            }
          });
  private final Map<String, Map<String, String>> options = new HashMap<>();
  private final Map<String, Map<String, String>> original = new HashMap<>();
  private final Map<String, BeaconProcess> running = new HashMap<>();
  private final Processes processes;
  private int invitations;

  FaultySite(Path folder) throws Exception {
    this.folder = folder;
    processes = new Processes(folder);
    service = startService(Duration.ofDays(1));
    expiredService = startService(Duration.ofMinutes(-1));
    file("store-token", "token");
    succeed(
        "setup",
        "--out=" + folder,
        "--relay=127.0.0.1:" + StablePorts.next(),
        "--service=vault=" + service.address(),
        "--health-check=vault=http://" + health.address(),
        "--identity-store=http://127.0.0.1:" + store.port,
        "--store-token-file=" + folder.resolve("store-token"));
    for (String part : List.of(RELAY, BRIDGE)) {
      Files.readAllLines(conf(part)).stream()
          .filter(line -> line.matches("[a-z].*"))
          .map(line -> line.replace("/etc/beacon", folder.toString()).split("=", 2))
          .forEach(pair -> optionsOf(part).put(pair[0], pair[1]));
    }
    optionsOf(RELAY).put("listen", option(BRIDGE, "relay"));
    optionsOf(BROKER).put("listen", unusedAddress() + "=vault");
    for (String part : List.of(RELAY, BRIDGE, BROKER)) {
      set(part, "admin", unusedAddress());
      original.put(part, new LinkedHashMap<>(optionsOf(part)));
    }
    try {
      restart(RELAY);
      restart(BRIDGE);
      inviteBroker();
    } catch (Exception | AssertionError e) {
      close();
      throw e;
    }
  }

  private LoopbackServer startService(Duration validFor) throws Exception {
    return LoopbackServer.startTls(
        TestCertificates.leaf(
            ca,
            Role.BRIDGE,
            wanted -> {
              wanted.dnsNames.add("vault.test");
              wanted.notAfter = Instant.now().plus(validFor);
            }));
  }

  /// Writes a file that only its owner can read, and returns its path.
  String file(String name, String text) throws IOException {
    Path written = Files.writeString(folder.resolve(name), text);
    return Files.setPosixFilePermissions(written, PosixFilePermissions.fromString("rw-------"))
        .toString();
  }

  String webServer() {
    return health.address();
  }

  static String unusedAddress() {
    return "127.0.0.1:" + StablePorts.next();
  }

  static String succeed(String... arguments) {
    Outcome outcome = Outcome.of(arguments);
    assertThat(outcome.exitCode()).as(outcome.err()).isZero();
    return outcome.out().strip();
  }

  // ---- options

  private Path conf(String part) {
    return folder.resolve(part + ".conf");
  }

  String configOf(String part) {
    return "--config=" + conf(part);
  }

  private Map<String, String> optionsOf(String part) {
    return options.computeIfAbsent(part, _ -> new LinkedHashMap<>());
  }

  String option(String part, String key) {
    return Objects.requireNonNull(optionsOf(part).get(key));
  }

  /// Changes the file, but not the process.
  void set(String part, String key, String value) throws IOException {
    optionsOf(part).put(key, value);
    write(part);
  }

  void remove(String part, String key) throws IOException {
    optionsOf(part).remove(key);
    write(part);
  }

  /// Undoes [#set] or [#remove].
  void reset(String part, String key) throws IOException {
    optionsOf(part).compute(key, (_, _) -> Objects.requireNonNull(original.get(part)).get(key));
    write(part);
  }

  private void write(String part) throws IOException {
    Files.write(conf(part), optionsOf(part).entrySet().stream().map(Map.Entry::toString).toList());
  }

  // ---- processes

  /// Gives the broker a new name, and starts it.
  void inviteBroker() throws Exception {
    invitations++;
    Path file =
        Files.writeString(
            folder.resolve("invitation"), succeed("invite", brokerName(), configOf(BRIDGE)));
    set(BROKER, "invite", "@" + file);
    set(BROKER, "identity", folder.resolve(brokerName()).toString());
    restart(BROKER).awaitErr("connected to bridge");
  }

  String brokerName() {
    return "app-" + invitations;
  }

  BeaconProcess restart(String part) throws Exception {
    BeaconProcess process = start(part, List.of());
    process.awaitReady();
    return process;
  }

  /// Does not wait for it.
  BeaconProcess start(String part, List<String> launcher) throws Exception {
    stop(part);
    BeaconProcess process =
        processes
            .command(part, configOf(part), "--admin", option(part, "admin"))
            .launchedBy(launcher)
            .start();
    running.put(part, process);
    return process;
  }

  void freeze(String part) throws Exception {
    Objects.requireNonNull(running.get(part)).signal("STOP");
  }

  void stop(String part) throws InterruptedException {
    BeaconProcess process = running.remove(part);
    if (process != null) {
      process.kill();
    }
  }

  /// A launcher for a process whose clock is wrong.
  static List<String> clockAhead(Duration time) {
    return List.of(
        "env",
        "FAKETIME=%+d".formatted(time.toSeconds()),
        "NO_FAKE_STAT=1", // Java compares the time of the jar with that in its archive of classes
        "FAKETIME_DONT_FAKE_MONOTONIC=1",
        "FAKETIME_FORCE_MONOTONIC_FIX=0",
        "LD_PRELOAD=/usr/$LIB/faketime/libfaketime.so.1");
  }

  CheckResult check(String part, List<String> launcher, List<String> further) throws Exception {
    List<String> arguments = new ArrayList<>(List.of("check", "--json", configOf(part)));
    arguments.addAll(further);
    if (launcher.isEmpty()) {
      return CheckResult.of(Outcome.of(arguments.toArray(String[]::new)));
    }
    try (BeaconProcess process = BeaconProcess.start(launcher, folder, arguments)) {
      return CheckResult.of(process.awaitEnd());
    }
  }

  @Override
  public void close() throws IOException {
    processes.close();
    store.close();
    service.close();
    expiredService.close();
    health.close();
  }
}
