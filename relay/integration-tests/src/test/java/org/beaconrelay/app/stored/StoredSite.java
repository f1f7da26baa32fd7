package org.beaconrelay.app.stored;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.Stream;
import org.beaconrelay.app.fixtures.BeaconProcess;
import org.beaconrelay.app.fixtures.CountingService;
import org.beaconrelay.app.fixtures.Processes;
import org.beaconrelay.app.fixtures.ProjectFiles;

/// A copy of what a release has stored, and today's processes that run on it. Their clock begins at
/// a fixed time, so nothing expires.
final class StoredSite implements AutoCloseable {
  /// Has a folder for each release, and a README.
  static final Path FIXTURES =
      ProjectFiles.root().resolve("relay/integration-tests/src/test/stored");

  /// Soon after the last file was written.
  static final Instant WRITTEN = Instant.parse("2026-03-01T12:30:00Z");

  static final int RELAY_PORT = 17_443;
  private static final DateTimeFormatter FAKETIME =
      DateTimeFormatter.ofPattern("'@'uuuu-MM-dd HH:mm:ss").withZone(ZoneOffset.UTC);

  final CountingService service = new CountingService();

  /// The files name the port of their relays, so each site has addresses of its own.
  final String relayHost;

  final String replicaHost;
  private final Path folder;
  private final Processes processes;
  private final Instant begin;
  private final long begunNs = System.nanoTime();

  /// @param age of the files, for the processes
  StoredSite(Path folder, String release, Duration age) throws IOException {
    this.folder = folder;
    processes = new Processes(folder);
    begin = WRITTEN.plus(age);
    ThreadLocalRandom random = ThreadLocalRandom.current();
    String network = "127.%d.%d.".formatted(random.nextInt(128, 255), random.nextInt(256));
    relayHost = network + 1;
    replicaHost = network + 2;
    Files.writeString(
        file("hosts"), "%s relay.test\n%s replica.test\n".formatted(relayHost, replicaHost));
    copy(FIXTURES.resolve(release));
  }

  /// Git keeps neither modes nor times.
  private void copy(Path release) throws IOException {
    try (Stream<Path> files = Files.walk(release)) {
      for (Path file : files.skip(1).toList()) {
        Path copy = Files.copy(file, folder.resolve(release.relativize(file)));
        String mode = Files.isDirectory(copy) ? "rwx------" : "rw-------";
        Files.setPosixFilePermissions(copy, PosixFilePermissions.fromString(mode));
        Files.setLastModifiedTime(copy, FileTime.from(WRITTEN));
      }
    }
  }

  /// The files that match a glob, relative to [#FIXTURES] and sorted.
  static List<String> find(String glob) throws IOException {
    try (Stream<Path> files = Files.walk(FIXTURES)) {
      return files
          .map(FIXTURES::relativize)
          .filter(FIXTURES.getFileSystem().getPathMatcher("glob:" + glob)::matches)
          .map(Path::toString)
          .sorted()
          .toList();
    }
  }

  Path file(String name) {
    return folder.resolve(name);
  }

  Processes.Command command(String... arguments) {
    return processes
        .command(arguments)
        .launchedBy(
            List.of(
                "env",
                "TZ=UTC",
                "FAKETIME=" + FAKETIME.format(begin.plusNanos(System.nanoTime() - begunNs)),
                "NO_FAKE_STAT=1", // Java compares the time of the jar with that in its archive
                "FAKETIME_DONT_FAKE_MONOTONIC=1",
                "FAKETIME_FORCE_MONOTONIC_FIX=0",
                "LD_PRELOAD=/usr/$LIB/faketime/libfaketime.so.1",
                "JAVA_TOOL_OPTIONS=-Djdk.net.hosts.file=" + file("hosts")));
  }

  /// Starts the relay that the invitations name, with the key that they pin.
  BeaconProcess startRelay(String... options) throws IOException {
    return command("relay", "--listen=" + relayHost + ":" + RELAY_PORT)
        .with("--identity=" + file("relay"))
        .startReady(options);
  }

  /// The options with which a bridge or broker dials that relay.
  static List<String> through(BeaconProcess relay) {
    String pin = relay.readyLine().certificateSha256();
    return List.of("--relay=relay.test:" + RELAY_PORT, "--relay-pin=" + pin);
  }

  Processes.Command bridge() {
    return command("bridge", "--proxy=off", "--drain-timeout=1s");
  }

  Processes.Command broker() {
    return command("broker", "--proxy=off", "--wait-timeout=55s", "--listen=127.0.0.1:0=echo");
  }

  static boolean serves(BeaconProcess broker) throws IOException {
    String port = broker.awaitReady().value("listen").replaceAll(".*:|=echo", "");
    InetSocketAddress address =
        new InetSocketAddress(InetAddress.getLoopbackAddress(), Integer.parseInt(port));
    try (Socket caller = CountingService.connect(address)) {
      return CountingService.answers(caller, 1_000);
    }
  }

  /// Its log is complete afterwards.
  static void stop(BeaconProcess process) throws InterruptedException {
    process.terminate();
    assertThat(process.awaitExitCode()).as(process.err()).isZero();
  }

  @Override
  public void close() throws IOException {
    processes.close();
    service.close();
  }
}
