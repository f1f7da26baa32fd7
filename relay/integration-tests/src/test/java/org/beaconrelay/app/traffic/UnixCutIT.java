package org.beaconrelay.app.traffic;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.beaconrelay.app.fixtures.BeaconProcess;
import org.beaconrelay.app.fixtures.EndpointFiles;
import org.beaconrelay.app.fixtures.RelayJar;
import org.beaconrelay.testing.Needs;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Callers and services at Unix sockets see a reset if broker and bridge are killed.
final class UnixCutIT {
  /// The broker cannot see its send buffer, which is the smallest that Linux allows. With a
  /// timeout, Python waits for room before each write.
  private static final String CALLER_IN_A_CONTAINER =
      """
      import socket, sys
      caller = socket.socket(socket.AF_UNIX)
      caller.setsockopt(socket.SOL_SOCKET, socket.SO_SNDBUF, 1)
      caller.settimeout(30)
      caller.connect(sys.argv[1])
      for size in 8000, 1500, 193, 192, 192:
          caller.sendall(bytes(size))
          caller.recv(1)
      print("answered", flush=True)
      try:
          print(caller.recv(1))
      except ConnectionResetError:
          print("reset")
      """;

  @TempDir private Path folder;

  @Test
  @Needs(
      value = {"unshare", "python3"},
      root = true)
  void aKillIsAResetAtBothEnds() throws Exception {
    EndpointFiles files = EndpointFiles.make(folder);
    Path listen = folder.resolve("broker.sock");
    Path target = folder.resolve("service.sock");
    try (ServerSocketChannel listener =
            ServerSocketChannel.open(StandardProtocolFamily.UNIX)
                .bind(UnixDomainSocketAddress.of(target));
        RelayJar relay = RelayJar.ready(folder);
        BeaconProcess bridge = start(files, "bridge", relay, "--service=unix:" + target);
        BeaconProcess broker = start(files, "broker", relay, "--listen=unix:" + listen)) {
      bridge.awaitReady();
      broker.awaitReady();
      Process caller =
          new ProcessBuilder(
                  "unshare", "--net", "python3", "-c", CALLER_IN_A_CONTAINER, listen.toString())
              .redirectErrorStream(true)
              .start();
      try (SocketChannel service = listener.accept();
          BufferedReader told = caller.inputReader(US_ASCII)) {
        InputStream requests = Channels.newInputStream(service);
        for (int size : List.of(8_000, 1_500, 193, 192, 192)) {
          assertThat(requests.readNBytes(size)).hasSize(size);
          service.write(ByteBuffer.allocate(1));
        }
        assertThat(told.readLine()).isEqualTo("answered");

        broker.kill();
        bridge.kill();

        assertThat(told.readLine()).isEqualTo("reset");
        assertThatThrownBy(requests::read).hasMessageContaining("reset");
      } finally {
        caller.destroyForcibly();
      }
    }
  }

  private BeaconProcess start(EndpointFiles files, String role, RelayJar relay, String option)
      throws IOException {
    List<String> arguments =
        new ArrayList<>(
            List.of(
                role, "--relay=127.0.0.1:" + relay.address().getPort(), "--relay-tls=off", option));
    arguments.addAll(files.options(role));
    return BeaconProcess.start(List.of(), folder, arguments);
  }
}
