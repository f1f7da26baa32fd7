package org.beaconrelay.app.launcher;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.net.SocketException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.beaconrelay.app.fixtures.BeaconProcess;
import org.beaconrelay.app.fixtures.EndpointFiles;
import org.beaconrelay.app.fixtures.RelayJar;
import org.beaconrelay.testing.Needs;
import org.beaconrelay.testing.StablePorts;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// The packaged program as in gVisor: /proc/sys has no files, and the kernel accepts socket options
/// that it ignores.
@Timeout(value = 3, unit = TimeUnit.MINUTES)
@Needs(
    value = {"unshare", "python3"},
    root = true)
final class SandboxIT {
  /// SO_RCVLOWAT, SO_PEEK_OFF, SO_MEMINFO and SO_BUF_LOCK.
  private static final String IGNORED_BY_GVISOR = "18,42,55,72";

  private static final String SO_LINGER = "13";

  @TempDir private Path folder;
  private final Random random = new Random(1);

  private static List<String> ignoring(String options) {
    return List.of(
        "unshare",
        "--mount",
        "sh",
        "-c",
        "mount -t tmpfs tmpfs /proc/sys && exec \"$0\" \"$@\"",
        "python3",
        Path.of("../testing/src/main/python/in_sandbox.py").toAbsolutePath().toString(),
        options);
  }

  @Test
  void bytesArriveUnchangedAtEachKindOfSocket() throws Exception {
    EndpointFiles files = EndpointFiles.make(folder);
    List<String> sandbox = ignoring(IGNORED_BY_GVISOR);
    InetSocketAddress toUnix =
        new InetSocketAddress(InetAddress.getLoopbackAddress(), StablePorts.next());
    UnixDomainSocketAddress toTcp = UnixDomainSocketAddress.of(folder.resolve("broker.sock"));
    try (ServerSocketChannel tcp =
            ServerSocketChannel.open()
                .bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
        ServerSocketChannel unix =
            ServerSocketChannel.open(StandardProtocolFamily.UNIX)
                .bind(UnixDomainSocketAddress.of(folder.resolve("service.sock")));
        RelayJar relay = RelayJar.readyBy(sandbox, folder, "--admin", "127.0.0.1:0");
        BeaconProcess bridge =
            start(
                sandbox,
                files,
                "bridge",
                relay.address().getPort(),
                "--service=tcp=127.0.0.1:" + tcp.socket().getLocalPort(),
                "--service=local=unix:" + unix.getLocalAddress());
        BeaconProcess broker =
            start(
                sandbox,
                files,
                "broker",
                relay.address().getPort(),
                "--listen=127.0.0.1:" + toUnix.getPort() + "=local",
                "--listen=unix:" + toTcp + "=tcp")) {
      bridge.awaitReady();
      broker.awaitReady();

      converse(toUnix, unix);
      converse(toTcp, tcp);

      for (BeaconProcess endpoint : List.of(bridge, broker)) {
        endpoint.awaitErr("at a Unix socket, a cut looks like a normal end");
      }
    }
  }

  @Test
  void bridgeAndBrokerDoNotStartIfACutWouldLookCompleteAtTcp() throws Exception {
    EndpointFiles files = EndpointFiles.make(folder);
    List<String> sandbox = ignoring(SO_LINGER);
    int relayPort = StablePorts.next();
    String service = "--service=127.0.0.1:" + StablePorts.next();
    try (BeaconProcess bridge = start(sandbox, files, "bridge", relayPort, service);
        BeaconProcess broker = start(sandbox, files, "broker", relayPort, "--listen=127.0.0.1:0");
        BeaconProcess check =
            start(sandbox, files, "bridge", relayPort, service, "--check-config")) {
      for (BeaconProcess endpoint : List.of(bridge, broker, check)) {
        endpoint.awaitErr("SO_LINGER");
        assertThat(endpoint.awaitExitCode()).isNotZero();
      }
    }
  }

  private BeaconProcess start(
      List<String> sandbox, EndpointFiles files, String role, int relayPort, String... options)
      throws IOException {
    List<String> arguments = new ArrayList<>(List.of(role, "--relay-tls=off"));
    arguments.addAll(List.of("--relay=127.0.0.1:" + relayPort, "--admin=127.0.0.1:0"));
    arguments.addAll(files.options(role));
    arguments.addAll(List.of(options));
    return BeaconProcess.start(sandbox, folder, arguments);
  }

  private void converse(SocketAddress broker, ServerSocketChannel listener) throws Exception {
    try (SocketChannel caller = SocketChannel.open(broker);
        SocketChannel service = acceptCaller(listener, caller)) {
      // Each message arrives before the next one is sent, so the endpoints read it by itself.
      for (int bytes : List.of(6, 5, 1, 300, 70_000, 1_000_000, 2)) {
        transfer(caller, service, bytes);
        transfer(service, caller, bytes);
      }
      caller.shutdownOutput();
      assertThat(Channels.newInputStream(service).readAllBytes()).isEmpty();
      transfer(service, caller, 3);
      service.shutdownOutput();
      assertThat(Channels.newInputStream(caller).readAllBytes()).isEmpty();
    }
  }

  /// Skips the connections with which the bridge has tested its service. They have no data.
  private static SocketChannel acceptCaller(ServerSocketChannel listener, SocketChannel caller)
      throws IOException {
    caller.write(ByteBuffer.allocate(1));
    while (true) {
      SocketChannel accepted = listener.accept();
      try {
        if (accepted.read(ByteBuffer.allocate(1)) == 1) {
          return accepted;
        }
      } catch (SocketException _) {
        // A test can end with a reset.
      }
      accepted.close();
    }
  }

  private void transfer(SocketChannel from, SocketChannel to, int bytes) throws Exception {
    byte[] sent = new byte[bytes];
    random.nextBytes(sent);
    FutureTask<Integer> writing = new FutureTask<>(() -> from.write(ByteBuffer.wrap(sent)));
    Thread.ofPlatform().daemon().start(writing);
    assertThat(Channels.newInputStream(to).readNBytes(bytes)).isEqualTo(sent);
    assertThat(writing.get()).isEqualTo(bytes);
  }
}
