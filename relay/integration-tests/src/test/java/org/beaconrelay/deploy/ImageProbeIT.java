package org.beaconrelay.deploy;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import org.beaconrelay.app.fixtures.LoopbackServer;
import org.beaconrelay.app.fixtures.Processes;
import org.beaconrelay.app.fixtures.Programs;
import org.beaconrelay.testing.Needs;
import org.beaconrelay.testing.StablePorts;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The program with which Kubernetes asks an admin port on loopback.
@Needs("gcc")
final class ImageProbeIT {
  @TempDir private static Path folder;

  @BeforeAll
  static void compile() throws IOException, InterruptedException {
    String source = Release.PROJECT.resolve("deploy/image/probe.c").toString();
    Programs.run(folder, "gcc", "-O2", "-Wall", "-Werror", "-o", "probe", source);
  }

  private static int probe(int port, String path) throws IOException, InterruptedException {
    return new ProcessBuilder(folder.resolve("probe").toString(), String.valueOf(port), path)
        .start()
        .waitFor();
  }

  @Test
  void passesOnlyWhileTheAdminPortAnswers200() throws Exception {
    int port = StablePorts.next();
    assertThat(probe(port, "/livez")).isOne();
    try (Processes processes = new Processes(folder)) {
      processes.command("relay", "--listen=127.0.0.1:0").startReady("--admin", "127.0.0.1:" + port);
      assertThat(probe(port, "/livez")).isZero();
      assertThat(probe(port, "/readyz")).isZero();
      assertThat(probe(port, "/missing")).isOne();
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "HTTP/1.1 20", "HTTP/1.1 503 Service Unavailable\r\n\r\n200 "})
  void failsAtAnyOtherAnswer(String answer) throws Exception {
    try (LoopbackServer server =
        LoopbackServer.start(client -> client.getOutputStream().write(answer.getBytes(US_ASCII)))) {
      assertThat(probe(server.listener().getLocalPort(), "/readyz")).isOne();
    }
  }
}
