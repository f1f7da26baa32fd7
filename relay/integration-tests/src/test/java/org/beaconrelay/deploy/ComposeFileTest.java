package org.beaconrelay.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import org.junit.jupiter.api.Test;

final class ComposeFileTest {
  /// `beacon check` would connect to the service each time, and MariaDB would block the bridge.
  @Test
  void healthChecksAskOnlyTheRunningProcess() throws IOException {
    assertThat(Files.readAllLines(Release.PROJECT.resolve("deploy/compose.yaml")))
        .filteredOn(line -> line.strip().startsWith("test:"))
        .isNotEmpty()
        .allMatch(line -> line.contains("test: [CMD, /usr/lib/beacon/bin/probe, "));
  }
}
