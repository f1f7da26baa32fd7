package org.beaconrelay.endpoint.net;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// A real socket whose reader has a large window, and stands still.
final class SendQueueTest {
  private static final int WRITE_BYTES = 4 << 10;

  private final IoLoops loops = IoLoops.start("test", 2);
  private PlainSocket socket;
  private Socket reader;
  private int writtenBytes;

  @BeforeEach
  void connect() throws IOException {
    try (ServerSocket service = new ServerSocket()) {
      service.setReceiveBufferSize(200_000);
      service.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
      socket = RealSockets.connect(loops.next(), service.getLocalSocketAddress());
      reader = service.accept();
      reader.setSoTimeout(30_000);
    }
  }

  @AfterEach
  void stop() throws IOException {
    reader.close();
    loops.stop();
  }

  /// Returns the first write that the kernel does not get at once, with the reader's window full.
  private CountDownLatch fill() throws InterruptedException {
    while (true) {
      CountDownLatch write = new CountDownLatch(1);
      socket
          .loop()
          .await(
              () -> {
                socket.write(Unpooled.wrappedBuffer(new byte[WRITE_BYTES]));
                socket.whenWritten(write::countDown);
              });
      writtenBytes += WRITE_BYTES;
      if (!write.await(500, TimeUnit.MILLISECONDS)) {
        return write;
      }
    }
  }

  @Test
  void littleWaitsInTheKernelAndAllArrivesLater() throws Exception {
    CountDownLatch waiting = fill();
    assertThat(socket.descriptor.unsentBytes()).isLessThanOrEqualTo(4L * WRITE_BYTES);
    assertThat(RealSockets.on(socket.loop(), socket::pendingBuffers)).isOne();

    assertThat(reader.getInputStream().readNBytes(writtenBytes)).hasSize(writtenBytes);
    waiting.await();
    assertThat(RealSockets.on(socket.loop(), socket::hasOutputEnded)).isFalse();
  }

  @Test
  void theWaitGoesOnAtAnotherLoop() throws Exception {
    CountDownLatch waiting = fill();

    CountDownLatch moved = new CountDownLatch(1);
    socket.moveTo(loops.next(), moved::countDown);
    moved.await();

    assertThat(reader.getInputStream().readNBytes(writtenBytes)).hasSize(writtenBytes);
    waiting.await();
    assertThat(RealSockets.on(socket.loop(), socket::hasOutputEnded)).isFalse();
  }

  @Test
  void aResetEndsTheWait() throws Exception {
    CountDownLatch waiting = fill();

    reader.close(); // with unread data

    waiting.await();
    assertThat(RealSockets.on(socket.loop(), socket::hasOutputEnded)).isTrue();
  }
}
