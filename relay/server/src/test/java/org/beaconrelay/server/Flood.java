package org.beaconrelay.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.Arrays;
import java.util.Random;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicLong;
import org.beaconrelay.testing.TestLink;

/// Sends bytes from one link to another as fast as they go, and compares each one.
final class Flood {
  /// A prime, so that a part that is lost or repeated does not match by chance.
  private static final int PERIOD = 1_000_003;

  private static final int CHUNK_BYTES = 256 << 10;
  private static final byte[] PATTERN = new byte[PERIOD + CHUNK_BYTES];

  static {
    new Random(1).nextBytes(PATTERN);
    System.arraycopy(PATTERN, 0, PATTERN, PERIOD, CHUNK_BYTES);
  }

  private final AtomicLong receivedBytes = new AtomicLong();
  private final FutureTask<Long> sending;
  private final FutureTask<Long> receiving;
  private volatile boolean isOver;

  Flood(TestLink from, TestLink to) {
    sending = new FutureTask<>(() -> send(from));
    receiving = new FutureTask<>(() -> receive(to.socket().getInputStream()));
    Thread.ofPlatform().start(sending);
    Thread.ofPlatform().start(receiving);
  }

  private long send(TestLink from) throws IOException {
    OutputStream out = from.socket().getOutputStream();
    long position = 0;
    for (; !isOver; position += CHUNK_BYTES) {
      out.write(PATTERN, (int) (position % PERIOD), CHUNK_BYTES);
    }
    from.halfClose();
    return position;
  }

  private long receive(InputStream in) throws IOException {
    byte[] chunk = new byte[CHUNK_BYTES];
    for (int count; (count = in.read(chunk)) >= 0; receivedBytes.addAndGet(count)) {
      int from = (int) (receivedBytes.get() % PERIOD);
      if (!Arrays.equals(chunk, 0, count, PATTERN, from, from + count)) {
        throw new AssertionError("other bytes after " + receivedBytes);
      }
    }
    return receivedBytes.get();
  }

  long receivedBytes() {
    return receivedBytes.get();
  }

  /// Ends it with a FIN, and checks that all has arrived.
  ///
  /// @return the number of bytes
  long finish() throws ExecutionException, InterruptedException {
    isOver = true;
    assertThat(receiving.get()).isEqualTo(sending.get());
    return receiving.get();
  }
}
