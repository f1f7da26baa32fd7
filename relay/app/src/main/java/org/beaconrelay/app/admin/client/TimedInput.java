package org.beaconrelay.app.admin.client;

import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/// Limits the wait of each read, as `SO_TIMEOUT` does for a socket. The timeout of the JDK's HTTP
/// client ends with the header of the response.
///
/// **Thread:** one reads.
final class TimedInput extends FilterInputStream {
  private final Duration limit;
  private final Runnable abort;

  /// @param abort makes a waiting read of `in` fail
  TimedInput(InputStream in, Duration limit, Runnable abort) {
    super(in);
    this.limit = limit;
    this.abort = abort;
  }

  @Override
  public int read() throws IOException {
    byte[] one = new byte[1];
    return read(one, 0, 1) < 0 ? -1 : Byte.toUnsignedInt(one[0]);
  }

  @Override
  public int read(byte[] bytes, int offset, int length) throws IOException {
    CompletableFuture<Boolean> isLate =
        new CompletableFuture<Boolean>()
            .completeOnTimeout(true, limit.toMillis(), TimeUnit.MILLISECONDS);
    var _ =
        isLate.thenAccept(
            late -> {
              if (late) {
                abort.run();
              }
            });
    try {
      return in.read(bytes, offset, length);
    } catch (IOException e) {
      throw isLate.getNow(false) ? new SocketTimeoutException("Read timed out") : e;
    } finally {
      isLate.complete(false);
    }
  }
}
