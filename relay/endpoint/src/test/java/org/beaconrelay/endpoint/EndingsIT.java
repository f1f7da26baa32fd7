package org.beaconrelay.endpoint;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.beaconrelay.endpoint.EndpointFixture.WAIT;

import java.io.IOException;
import java.io.OutputStream;
import java.net.Socket;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicLong;
import org.beaconrelay.testing.Patience;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/// A FIN means that the other side has sent one, and a reset arrives also at a side that does not
/// read.
@ExtendWith(LeakCheck.class)
@Tag("slow")
final class EndingsIT {
  private final BlockingQueue<Socket> atService = new LinkedBlockingQueue<>();

  /// Sends until all buffers on the way are full.
  private static void fill(Socket socket) throws InterruptedException {
    AtomicLong pieces = new AtomicLong();
    Thread.ofVirtual()
        .start(
            () -> {
              try {
                while (true) {
                  socket.getOutputStream().write(new byte[1 << 14]);
                  pieces.incrementAndGet();
                }
              } catch (IOException e) {
                // The test has closed the socket.
              }
            });
    Patience.until(WAIT, "the sender has begun", () -> pieces.get() > 0);
    for (long before = -1; pieces.get() != before; Thread.sleep(500)) {
      before = pieces.get();
    }
  }

  @Test
  void aResetReachesASideThatDoesNotRead() throws Exception {
    try (RelayFixture relay = RelayFixture.withoutProof();
        TestServer service = TestServer.handingOver(atService);
        EndpointFixture rig = EndpointFixture.start(relay, service);
        Socket uploader = rig.call();
        Socket stalledService = atService.take();
        Socket stalledCaller = rig.call();
        Socket sender = atService.take()) {
      fill(uploader);
      fill(sender);

      TestSockets.reset(uploader);
      TestSockets.reset(sender);

      Patience.until(
          WAIT.multipliedBy(2),
          "no connection",
          () -> rig.bridge.openConnections() + rig.broker.openConnections() == 0);
      for (Socket stalled : List.of(stalledService, stalledCaller)) {
        assertThatThrownBy(
                () -> stalled.getInputStream().transferTo(OutputStream.nullOutputStream()))
            .isInstanceOf(SocketException.class);
      }
    }
  }

  /// The caller can fill the buffers on the way, but nothing discards its data for long.
  @Test
  void aResetFollowsAnAnswerAndItsEnd() throws Exception {
    byte[] answer = new byte[20_000];
    try (RelayFixture relay = RelayFixture.withoutProof();
        TestServer service = TestServer.handingOver(atService);
        EndpointFixture rig = EndpointFixture.start(relay, service);
        Socket caller = rig.call()) {
      try (Socket callee = atService.take()) {
        callee.getOutputStream().write(answer);
      }
      assertThat(caller.getInputStream().read()).isZero();

      assertThatThrownBy(
              () -> {
                byte[] mebibyte = new byte[1 << 20];
                for (int i = 0; i < 128; i++) {
                  caller.getOutputStream().write(mebibyte);
                }
              })
          .isInstanceOf(SocketException.class);

      assertThat(caller.getInputStream().readNBytes(answer.length - 1)).hasSize(answer.length - 1);
    }
  }

  @Test
  void aDrainLeavesAQuietConnectionOpen() throws Exception {
    try (RelayFixture relay = RelayFixture.withoutProof();
        TestServer service = TestServer.handingOver(atService);
        EndpointFixture rig = EndpointFixture.start(relay, service);
        ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
        Socket caller = rig.call();
        Socket callee = atService.take()) {
      callee.getOutputStream().write(1);
      assertThat(caller.getInputStream().read()).isOne();
      List<Future<?>> drains = new ArrayList<>();
      for (Endpoint endpoint : List.of(rig.bridge, rig.broker)) {
        drains.add(
            threads.submit(
                () -> {
                  endpoint.drain(WAIT);
                  return true;
                }));
      }

      caller.setSoTimeout(2_500);
      assertThatThrownBy(() -> caller.getInputStream().read())
          .isInstanceOf(SocketTimeoutException.class);
      assertThat(drains).noneMatch(Future::isDone);

      caller.setSoTimeout(0);
      callee.getOutputStream().write(2);
      callee.shutdownOutput();
      assertThat(caller.getInputStream().readAllBytes()).containsExactly(2);
    }
  }

  /// It reads for longer than a reset waits for a stalled reader.
  @Test
  void aSlowReaderGetsTheDataInFrontOfAReset() throws Exception {
    int length = 400_000;
    try (RelayFixture relay = RelayFixture.withoutProof();
        TestServer service = TestServer.handingOver(atService);
        EndpointFixture rig = EndpointFixture.start(relay, service);
        Socket caller = new Socket()) {
      caller.setReceiveBufferSize(1 << 14);
      caller.connect(rig.broker.address());
      Socket callee = atService.take();
      callee.setSendBufferSize(1 << 12);
      callee
          .getOutputStream()
          .write(new byte[length + 100_000]); // its own reset can discard the last ones
      TestSockets.reset(callee);

      for (int i = 0; i < 40; i++) {
        assertThat(caller.getInputStream().readNBytes(length / 40)).hasSize(length / 40);
        Thread.sleep(150);
      }

      assertThatThrownBy(() -> caller.getInputStream().readAllBytes())
          .isInstanceOf(SocketException.class);
    }
  }
}
