package org.beaconrelay.perf.load;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.function.Predicate;
import org.beaconrelay.perf.pairs.PairSockets;

/// Sends bytes through all pairs, from bridge to broker or both ways: as many as the relay takes,
/// or at a set rate.
final class BulkLoad extends Load {
  /// The traffic that flows against the stream from bridge to broker.
  enum Directions {
    ONE,
    BOTH,
    /// Small confirmations, as in a tunnel.
    CONFIRMED
  }

  static final long BYTES_PER_MBIT = 125_000;

  /// Further streams take turns. Hundreds of busy threads would starve the one that measures them.
  private static final int MAX_WRITERS = 64;

  private final List<BulkStream> streams = new ArrayList<>();
  private final long bytesPerSecond;

  /// @param bytesPerSecond of each stream, 0 for as many as the relay takes
  BulkLoad(List<PairSockets> pairs, Directions directions, long bytesPerSecond) {
    this.bytesPerSecond = bytesPerSecond;
    Semaphore turns = new Semaphore(0, /* fair= */ true);
    boolean confirms = directions == Directions.CONFIRMED;
    for (PairSockets pair : pairs) {
      streams.add(
          new BulkStream(pair.bridge(), pair.broker(), this, turns, bytesPerSecond, confirms));
      if (directions == Directions.BOTH) {
        streams.add(
            new BulkStream(pair.broker(), pair.bridge(), this, turns, bytesPerSecond, false));
      }
    }
    streams.forEach(BulkStream::start);
    turns.release(MAX_WRITERS); // only now: beside busy threads, each start takes long
  }

  @Override
  long done() {
    return streams.stream().mapToLong(BulkStream::receivedBytes).sum();
  }

  @Override
  boolean countsBytes() {
    return true;
  }

  @Override
  Optional<Rate> rate() {
    double mbit = (double) bytesPerSecond * streams.size() / BYTES_PER_MBIT;
    return mbit == 0
        ? Optional.empty()
        : Optional.of(new Rate("mbit", mbit, "Mbit/s", BYTES_PER_MBIT));
  }

  @Override
  void finish() throws IOException, InterruptedException {
    stop();
    await(BulkStream::isDelivered);
    // Only now, because HAProxy 2.6 loses bytes that are under way when both streams end.
    for (BulkStream stream : streams) {
      stream.end();
    }
    await(BulkStream::hasEnded);
  }

  private void await(Predicate<BulkStream> state) throws IOException, InterruptedException {
    if (!await(FINISH_TIMEOUT, () -> failure().isDone() || streams.stream().allMatch(state))) {
      throw new IOException("timed out: a stream is incomplete, or has too many bytes");
    }
    throwFailure();
  }

  /// Its threads end when the pairs are closed.
  @Override
  public void close() {
    stop();
  }
}
