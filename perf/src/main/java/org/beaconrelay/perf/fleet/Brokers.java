package org.beaconrelay.perf.fleet;

import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.ProtocolException;
import java.net.StandardSocketOptions;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/// Calls a [TestService] through a broker.
public final class Brokers {
  /// Longer than a broker lets a caller wait.
  public static final Duration ANSWER_TIMEOUT = Duration.ofSeconds(35);

  private static final String ADVICE =
      "Check that the broker has a bridge, and that this port leads to `beacon load --serve`";

  private Brokers() {}

  public static SocketChannel call(InetSocketAddress broker) throws IOException {
    SocketChannel caller = SocketChannel.open();
    try {
      caller.setOption(StandardSocketOptions.TCP_NODELAY, true).connect(broker);
      return caller;
    } catch (IOException e) {
      caller.close();
      throw e;
    }
  }

  /// Sends one header, and returns if a test service answers. Nothing else may get a load.
  ///
  /// @throws IOException with what has happened instead, and what to check
  public static void requireTestService(InetSocketAddress broker, Duration timeout)
      throws IOException, InterruptedException {
    FutureTask<Boolean> probe =
        new FutureTask<>(
            () -> {
              try (SocketChannel caller = call(broker)) {
                Transfer.request(Transfer.HEADER_BYTES).run(caller);
                return true;
              }
            });
    Thread.ofVirtual().start(probe);
    try {
      probe.get(timeout.toNanos(), TimeUnit.NANOSECONDS);
    } catch (TimeoutException e) {
      throw new IOException("no answer within %d s. %s".formatted(timeout.toSeconds(), ADVICE), e);
    } catch (ExecutionException e) {
      throw new IOException(explain(Objects.requireNonNull(e.getCause())), e);
    } finally {
      probe.cancel(true); // closes its connection
    }
  }

  private static String explain(Throwable failure) {
    return switch (failure) {
      case ConnectException _ -> failure.getMessage() + ". Check that a broker listens there";
      case ProtocolException _ ->
          "another service answers there, so no load is sent. Run `beacon load --serve PORT`"
              + " beside the bridge, and give the bridge that port with --service";
      default -> "%s. %s".formatted(failure.getMessage(), ADVICE);
    };
  }
}
