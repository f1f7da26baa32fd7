package org.beaconrelay.app.troubleshooting;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.stream.Stream;
import org.beaconrelay.app.fixtures.CheckResult;
import org.beaconrelay.app.fixtures.CountingService;
import org.beaconrelay.app.fixtures.EndpointFiles;
import org.beaconrelay.app.fixtures.LoopbackServer;
import org.beaconrelay.app.fixtures.Outcome;
import org.beaconrelay.app.fixtures.Processes;
import org.beaconrelay.app.fixtures.RelayJar;
import org.beaconrelay.app.terminal.ExitCode;
import org.beaconrelay.testing.Patience;
import org.beaconrelay.testing.StablePorts;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// `beacon check` beside a bridge and a broker, while a caller waits for the service.
@Tag("slow")
final class SilentServiceIT {
  private static final Duration PATIENCE = Duration.ofSeconds(90);
  private static final String UNTESTED =
      "Callers are served.*, as far as tested\\. Not tested: whether .* answers\\.";

  @TempDir private Path folder;

  /// The service hangs while the test holds it.
  private final Semaphore running = new Semaphore(1);

  /// Each request is a long poll.
  private void serve(Socket caller) throws IOException {
    running.acquireUninterruptibly();
    running.release();
    caller.getInputStream().readAllBytes();
  }

  @Test
  void aLongPollIsNoFaultButAServiceThatHangsIs() throws Exception {
    EndpointFiles files = EndpointFiles.make(folder);
    InetSocketAddress listen =
        new InetSocketAddress(InetAddress.getLoopbackAddress(), StablePorts.next());
    try (Processes processes = new Processes(folder);
        LoopbackServer service = LoopbackServer.start(this::serve)) {
      RelayJar relay = processes.startRelay();
      List<String> bridge = options(relay, files, "bridge", "--service=" + service.address());
      List<String> broker = options(relay, files, "broker", "--listen=0.0.0.0:" + listen.getPort());
      processes.command("bridge").with(bridge).startReady();
      processes.command("broker").with(broker).startReady().awaitErr("connected to bridge");

      try (Socket _ = CountingService.connect(listen);
          Socket poll = CountingService.connect(listen)) {
        poll.getOutputStream().write('?');
        Thread.sleep(3_000);
        for (List<String> options : List.of(bridge, broker)) {
          Patience.until(PATIENCE, "no fault", () -> check(options).conclusion().matches(UNTESTED));
        }

        running.acquire();
        for (List<String> options : List.of(bridge, broker)) {
          Patience.until(PATIENCE, "a failure", () -> fails(check(options)));
        }
      } finally {
        running.release();
      }
    }
  }

  private static boolean fails(CheckResult result) {
    if (result.hops("fail").isEmpty()) {
      return false; // on a busy host, the caller has not waited long enough yet
    }
    result.assertFails(ExitCode.UNAVAILABLE, "answers", "1 caller has waited", "no reaction");
    assertThat(result.conclusion()).contains("wait, and get no answer");
    return true;
  }

  private static List<String> options(
      RelayJar relay, EndpointFiles files, String role, String own) {
    return Stream.concat(
            Stream.of(
                own,
                "--relay=127.0.0.1:" + relay.address().getPort(),
                "--relay-pin=" + relay.readyLine().certificateSha256(),
                "--admin=127.0.0.1:" + StablePorts.next()),
            files.options(role).stream())
        .toList();
  }

  private static CheckResult check(List<String> options) {
    try {
      return CheckResult.of(
          Outcome.of(
              Stream.concat(Stream.of("check", "--json"), options.stream())
                  .toArray(String[]::new)));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
