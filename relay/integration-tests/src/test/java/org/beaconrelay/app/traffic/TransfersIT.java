package org.beaconrelay.app.traffic;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.beaconrelay.app.fixtures.BeaconProcess;
import org.beaconrelay.app.fixtures.EndpointFiles;
import org.beaconrelay.app.fixtures.RelayJar;
import org.beaconrelay.testing.DelayedPath;
import org.beaconrelay.testing.Seeded;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Uploads and downloads of random sizes through real processes. Each sender writes and closes, and
/// each receiver compares every byte. `-Dbeacon.transfers=100000` runs more on each path.
@ExtendWith(Seeded.class)
@Timeout(value = 20, unit = TimeUnit.MINUTES)
final class TransfersIT {
  private static final int TRANSFERS = Integer.getInteger("beacon.transfers", Seeded.cases(1_000));
  private static final int CALLERS = 100;
  private static final int TRANSFERS_EACH = Math.ceilDiv(TRANSFERS, CALLERS);
  private static final int MAX_BYTES = 2 << 20;
  private static final int TIMEOUT_MS = 60_000;

  @TempDir private Path folder;
  private final byte[] content = new byte[2 * MAX_BYTES];

  @ParameterizedTest(name = "round trip of {0} ms")
  @ValueSource(ints = {0, 40})
  @Tag("long")
  void everyByteArrives(int roundTripMs, Random random) throws Exception {
    random.nextBytes(content);
    EndpointFiles files = EndpointFiles.make(folder);
    try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
        ServerSocket service = new ServerSocket(0, 1_024, InetAddress.getLoopbackAddress());
        RelayJar relay = RelayJar.ready(folder);
        DelayedPath path = new DelayedPath(relay.address(), Duration.ofMillis(roundTripMs / 2));
        BeaconProcess bridge =
            start(
                files,
                "bridge",
                relay.address().getPort(),
                "--service=127.0.0.1:" + service.getLocalPort());
        BeaconProcess broker =
            start(
                files,
                "broker",
                roundTripMs == 0 ? relay.address().getPort() : path.port(),
                "--listen=127.0.0.1:0")) {
      acceptAll(service, threads);
      bridge.awaitReady();
      InetSocketAddress address = broker.awaitReady().address();

      List<Future<Integer>> callers =
          random
              .longs(CALLERS)
              .mapToObj(seed -> threads.submit(() -> countWhole(address, new Random(seed))))
              .toList();

      for (Future<Integer> caller : callers) {
        assertThat(caller.get()).as("whole transfers").isEqualTo(TRANSFERS_EACH);
      }
    }
  }

  /// Unix sockets hold little, so the broker has to keep the rest within its real limit of memory.
  @Test
  @Tag("slow")
  void readersThatStandStillLoseNothing(Random random) throws Exception {
    random.nextBytes(content);
    int length = 420_000;
    EndpointFiles files = EndpointFiles.make(folder);
    Path socket = folder.resolve("broker.sock");
    try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
        ServerSocket service = new ServerSocket(0, 1_024, InetAddress.getLoopbackAddress());
        RelayJar relay = RelayJar.ready(folder);
        BeaconProcess bridge =
            start(
                files,
                "bridge",
                relay.address().getPort(),
                "--service=127.0.0.1:" + service.getLocalPort());
        BeaconProcess broker =
            start(files, "broker", relay.address().getPort(), "--listen=unix:" + socket)) {
      acceptAll(service, threads);
      bridge.awaitReady();
      broker.awaitReady();
      List<InputStream> answers = new ArrayList<>();
      for (int i = 0; i < 2_000; i++) {
        SocketChannel caller = SocketChannel.open(UnixDomainSocketAddress.of(socket));
        caller.write(ByteBuffer.wrap(request(0, length, false)));
        answers.add(Channels.newInputStream(caller));
      }
      for (InputStream answer : answers) {
        assertThat((byte) answer.read()).isEqualTo(content[0]);
      }
      Thread.sleep(4_000); // while the windows fill

      // Together: beside so many others, each has a small window and needs many round trips.
      List<Future<Integer>> mismatches = new ArrayList<>();
      for (InputStream answer : answers) {
        mismatches.add(threads.submit(() -> mismatch(answer, 1, length)));
      }
      for (Future<Integer> mismatch : mismatches) {
        assertThat(mismatch.get()).isEqualTo(-1);
      }
      assertThat(broker.err()).doesNotContain("memory");
    }
  }

  /// The first position at which a stream differs from a range of the content; -1 if there is none.
  private int mismatch(InputStream answer, int from, int to) throws IOException {
    try (answer) {
      byte[] piece = new byte[1 << 14];
      int at = from;
      for (int length = answer.read(piece); length >= 0; length = answer.read(piece)) {
        if (!Arrays.equals(piece, 0, length, content, at, Math.min(at + length, to))) {
          return at;
        }
        at += length;
      }
      return at == to ? -1 : at;
    }
  }

  private static byte[] request(int offset, int length, boolean uploads) {
    return ByteBuffer.allocate(9)
        .putInt(offset)
        .putInt(length)
        .put((byte) (uploads ? 1 : 0))
        .array();
  }

  private void acceptAll(ServerSocket service, ExecutorService threads) {
    threads.submit(
        () -> {
          while (true) { // until the service is closed
            Socket socket = service.accept();
            threads.submit(() -> serve(socket));
          }
        });
  }

  private BeaconProcess start(EndpointFiles files, String role, int relayPort, String option)
      throws IOException {
    List<String> arguments =
        new ArrayList<>(List.of(role, "--relay=127.0.0.1:" + relayPort, "--relay-tls=off", option));
    arguments.addAll(files.options(role));
    return BeaconProcess.start(List.of(), folder, arguments);
  }

  private int countWhole(InetSocketAddress broker, Random random) throws IOException {
    int whole = 0;
    for (int i = 0; i < TRANSFERS_EACH; i++) {
      whole += call(broker, random) ? 1 : 0;
    }
    return whole;
  }

  private boolean call(InetSocketAddress broker, Random random) throws IOException {
    boolean uploads = random.nextBoolean();
    int offset = random.nextInt(MAX_BYTES);
    int length = random.nextInt(MAX_BYTES >> random.nextInt(14));
    try (Socket socket = new Socket(broker.getAddress(), broker.getPort())) {
      socket.setSoTimeout(TIMEOUT_MS);
      socket.getOutputStream().write(request(offset, length, uploads));
      if (!uploads) {
        return receive(socket, offset, length);
      }
      send(socket, offset, length);
      return Arrays.equals(socket.getInputStream().readAllBytes(), new byte[] {1});
    }
  }

  /// If it fails, the caller gets no answer.
  private boolean serve(Socket socket) throws IOException {
    try (socket) {
      DataInputStream request = new DataInputStream(socket.getInputStream());
      int offset = request.readInt();
      int length = request.readInt();
      if (request.readBoolean()) {
        socket.getOutputStream().write(receive(socket, offset, length) ? 1 : 0);
      } else {
        send(socket, offset, length);
      }
      return true;
    }
  }

  private void send(Socket socket, int offset, int length) throws IOException {
    socket.setTcpNoDelay(true);
    Random sizes = new Random(offset);
    int sent = 0;
    while (sent < length) {
      int piece = Math.min(length - sent, 1 + sizes.nextInt(1 << sizes.nextInt(9, 19)));
      socket.getOutputStream().write(content, offset + sent, piece);
      sent += piece;
    }
    socket.shutdownOutput();
  }

  private boolean receive(Socket socket, int offset, int length) throws IOException {
    byte[] all = socket.getInputStream().readAllBytes();
    return Arrays.equals(all, 0, all.length, content, offset, offset + length);
  }
}
