package org.beaconrelay.endpoint.net;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Objects;
import org.beaconrelay.endpoint.RecordingObserver;
import org.beaconrelay.endpoint.status.EventRecord;
import org.beaconrelay.machines.session.MemoryBudget;
import org.beaconrelay.testing.Patience;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// A reset waits for an empty send queue, so a kernel that does not tell must not pass for one.
final class UntoldSendQueueTest {
  private final IoLoops loops = IoLoops.start("test", 1);
  private final IoLoop loop = loops.next();
  private final UnixSocketCalls.SocketPair pair =
      Objects.requireNonNull(UnixSocketCalls.socketPair());

  @AfterEach
  void stop() {
    loops.stop(); // closes the first socket
    pair.second().close();
  }

  @Test
  void theQueueCountsAsInUseForSomeTimeAfterAWrite() throws IOException {
    PlainSocket socket =
        open(
            new Descriptor(pair.first().intValue(), false) {
              @Override
              public void getRawOpt(int level, int name, ByteBuffer out) throws IOException {
                throw new IOException("protocol not available");
              }
            });
    assertThat(RealSockets.on(loop, socket::kernelBytes)).isZero();

    long beforeMs = loop.nowMs();
    int bytes = writeAndTake(socket);
    boolean wasPaused = loop.nowMs() - beforeMs >= StreamSocket.ASSUMED_QUEUE_MS;

    assertThat(bytes > 0 || wasPaused).isTrue();
    Patience.until(
        RealSockets.PATIENCE, "it is empty", () -> loop.submit(socket::kernelBytes).join() == 0);
  }

  @Test
  void whatTheKernelTellsCounts() throws IOException {
    assertThat(writeAndTake(open(pair.first()))).isZero();
  }

  private PlainSocket open(Descriptor descriptor) throws IOException {
    EventRecord events = new EventRecord(new RecordingObserver());
    return RealSockets.on(
        loop, () -> new PlainSocket(loop, descriptor, new MemoryBudget(128 << 20), events));
  }

  /// @return the size of the send queue afterwards
  private int writeAndTake(PlainSocket socket) throws IOException {
    return RealSockets.on(
        loop,
        () -> {
          socket.write(Unpooled.wrappedBuffer(new byte[1]));
          socket.flush();
          assertThat(pair.second().recv(ByteBuffer.allocateDirect(1), 0, 1)).isOne();
          return socket.kernelBytes();
        });
  }
}
