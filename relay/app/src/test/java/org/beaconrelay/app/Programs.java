package org.beaconrelay.app;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.beaconrelay.testing.Patience;

/// Runs other programs, such as servers and clients.
public final class Programs {
  private static final Duration PATIENCE = Duration.ofSeconds(20);

  private Programs() {}

  /// Starts a server, and waits until it listens.
  ///
  /// @param folder its working directory, which also gets its output
  static Process startServer(Path folder, int port, String... command) throws IOException {
    Path log = Files.createTempFile(folder, "server", ".log");
    Process server =
        new ProcessBuilder(command)
            .directory(folder.toFile())
            .redirectErrorStream(true)
            .redirectOutput(log.toFile())
            .start();
    Patience.until(
        PATIENCE,
        command[0] + " listens",
        () -> {
          if (!server.isAlive()) {
            throw new AssertionError(command[0] + " exited: " + text(log));
          }
          return listens(port);
        });
    return server;
  }

  private static String text(Path file) {
    try {
      return Files.readString(file);
    } catch (IOException e) {
      return e.toString();
    }
  }

  private static boolean listens(int port) {
    try (Socket socket = new Socket()) {
      socket.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), port), 1000);
      return true;
    } catch (IOException e) {
      return false;
    }
  }

  /// Runs a program, and checks that it succeeds.
  ///
  /// @return its output
  public static String run(Path folder, String... command)
      throws IOException, InterruptedException {
    Path out = Files.createTempFile(folder, "program", ".out");
    Process process =
        new ProcessBuilder(command)
            .directory(folder.toFile())
            .redirectErrorStream(true)
            .redirectOutput(out.toFile())
            .start();
    boolean ended = process.waitFor(3, TimeUnit.MINUTES);
    process.destroyForcibly();
    String said = new String(Files.readAllBytes(out), UTF_8);
    assertThat(ended).as("%s exits; it printed: %s", command[0], said).isTrue();
    assertThat(process.exitValue()).as("%s printed: %s", command[0], said).isZero();
    return said;
  }
}
