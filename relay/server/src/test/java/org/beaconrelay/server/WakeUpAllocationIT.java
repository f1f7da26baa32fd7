package org.beaconrelay.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import org.beaconrelay.testing.TestPair;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// A shard's thread, including Netty's event loop, allocates almost nothing for a message, in a JVM
/// with the usual options.
@Timeout(180)
@Tag("slow")
final class WakeUpAllocationIT {
  private static final int MESSAGE_BYTES = 64;
  private static final int MESSAGES = 20_000;

  /// The JIT compiler needs some rounds to eliminate allocations, and more on a busy machine.
  private static final int MAX_ROUNDS = 20;

  /// Unless the compiler eliminates it, the JDK allocates 32 bytes for each native call, and a
  /// message takes two calls. Netty's io_uring allocates 16 bytes each time its loop has work,
  /// which is not always once a message. With epoll, a message that allocates anything would show
  /// as 16 bytes or more. The limit is not 0, because the timer that checks the pipe pool every 2 s
  /// allocates a little.
  private static final int MAX_BYTES_A_MESSAGE =
      switch (new TestSettings().transport) {
        case EPOLL -> 1;
        case IO_URING -> 40;
      };

  @Test
  void allocatesNextToNothingOnAWakeUp() throws Exception {
    try (MeasuredRelay relay = MeasuredRelay.start(false);
        TestPair pair = TestPair.open(relay.address())) {
      long mostBytes = (long) MESSAGES * MAX_BYTES_A_MESSAGE;
      long allocatedBytes = Long.MAX_VALUE;
      for (int round = 0; round < MAX_ROUNDS && allocatedBytes >= mostBytes; round++) {
        long beforeBytes = relay.allocatedBytes();
        send(pair, MESSAGES);
        allocatedBytes = relay.allocatedBytes() - beforeBytes;
      }
      assertThat(allocatedBytes).as("bytes for %d messages", MESSAGES).isLessThan(mostBytes);
    }
  }

  /// Sends one message at a time, so that each causes a wake-up.
  private static void send(TestPair pair, int messages) throws IOException {
    SocketChannel sender = pair.bridge().channel();
    SocketChannel receiver = pair.broker().channel();
    ByteBuffer message = ByteBuffer.allocateDirect(MESSAGE_BYTES);
    for (int i = 0; i < messages; i++) {
      message.clear();
      sender.write(message);
      message.clear();
      while (message.hasRemaining()) {
        if (receiver.read(message) < 0) {
          throw new IOException("the pair has ended");
        }
      }
    }
  }
}
