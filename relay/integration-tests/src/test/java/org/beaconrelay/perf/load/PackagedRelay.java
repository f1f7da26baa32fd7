package org.beaconrelay.perf.load;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import org.beaconrelay.app.fixtures.ProjectFiles;
import org.beaconrelay.perf.MeasuredProcess;
import org.beaconrelay.perf.compare.Contender;

/// The relay process of one test.
final class PackagedRelay implements AutoCloseable {
  private static final Path PEERS = ProjectFiles.root().resolve("perf/peers");

  private Contender relay;

  PackagedRelay() throws IOException, InterruptedException {
    relay = Contender.start(PEERS, "beacon", List.of(), Duration.ZERO);
  }

  @Override
  public void close() throws IOException {
    relay.close();
  }

  /// Starts the relay again with other options.
  void restart(Path folder, String options) throws IOException, InterruptedException {
    restart(folder, "off", options);
  }

  void restart(Path folder, String admin, String options) throws IOException, InterruptedException {
    relay.close();
    Path script = folder.resolve("beacon-with-options");
    Path peer = PEERS.resolve("beacon");
    Files.writeString(
        script, "#!/bin/sh\nexec env ADMIN=%s '%s' %s\n".formatted(admin, peer, options));
    Files.setPosixFilePermissions(script, PosixFilePermissions.fromString("rwx------"));
    relay = Contender.start(folder, "beacon-with-options", List.of(), Duration.ZERO);
  }

  Contender contender() {
    return relay;
  }

  int port() {
    return relay.port();
  }

  MeasuredProcess process() {
    return relay.process();
  }
}
