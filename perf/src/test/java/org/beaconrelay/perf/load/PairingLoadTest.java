package org.beaconrelay.perf.load;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.beaconrelay.perf.pairs.PairSockets;
import org.beaconrelay.perf.pairs.PairSource;
import org.beaconrelay.testing.Patience;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// How many pairs are under way if the round trip is long. Each needs two descriptors.
@Tag("slow")
final class PairingLoadTest {
  private static final Duration PATIENCE = Duration.ofSeconds(60);

  private final CompletableFuture<Boolean> answers = new CompletableFuture<>();
  private final AtomicInteger begun = new AtomicInteger();

  private final class DistantRelay implements PairSource {
    @Override
    public Duration roundTrip() {
      return Duration.ofMillis(100);
    }

    @Override
    public Pending prepare() {
      begun.incrementAndGet();
      answers.join();
      return () -> new PairSockets(SocketChannel.open(), SocketChannel.open(), 1);
    }

    @Override
    public void close() {}
  }

  @Test
  void aRelayThatCompletesNoPairGetsFew() throws Exception {
    try (PairingLoad load = new PairingLoad(new DistantRelay(), 5_000, 0, 0, Duration.ZERO)) {
      load.measure();
      Patience.until(PATIENCE, "it leaves pairs out", () -> load.missed() > 0);
      load.stop();
      answers.complete(true);
      load.finish();
    }
    assertThat(begun).hasValueLessThan(1_000);
  }

  @Test
  void aRelayThatKeepsUpGetsMore() throws Exception {
    answers.complete(true);
    try (PairingLoad load = new PairingLoad(new DistantRelay(), 5_000, 0, 0, Duration.ZERO)) {
      Patience.until(PATIENCE, "1,000 are under way", () -> begun.get() - load.done() > 1_000);
      load.finish();
    }
  }
}
