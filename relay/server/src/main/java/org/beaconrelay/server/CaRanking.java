package org.beaconrelay.server;

import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import org.beaconrelay.server.link.CaTraffic;

/// The traffic of a relay by bridge CA: see [Relay#busiestCas].
///
/// @param busiest by their bytes per second, and then by their pairs
/// @param rest the sum of all others
/// @param restCas how many others there are, without the CAs that a flood of short pairs has
///   displaced
public record CaRanking(List<CaTraffic> busiest, CaTraffic rest, int restCas) {
  /// A shard reads so many accounts in about 0.2 ms.
  static final int ROWS_PER_BATCH = 1024;

  private static final Comparator<CaTraffic> LEAST_BUSY_FIRST =
      Comparator.comparingDouble(CaTraffic::bytesPerSecond)
          .thenComparingInt(CaTraffic::pairs)
          .thenComparingLong(CaTraffic::pseudonym);

  /// The traffic of the whole relay.
  public CaTraffic total() {
    return busiest.stream().reduce(rest, CaTraffic::plus);
  }

  /// The accounts of a shard.
  @FunctionalInterface
  interface Source {
    /// See [org.beaconrelay.server.link.CaAccounts#read].
    List<CaTraffic> read(long from, int atMost) throws TimeoutException, InterruptedException;
  }

  /// Merges the shards in the order of the pseudonyms. So it holds only one batch of each, and
  /// still finds a bridge CA whose load is spread over them.
  ///
  /// @param onEach gets the sum of each bridge CA
  static CaRanking of(List<Source> shards, int limit, Consumer<CaTraffic> onEach)
      throws TimeoutException, InterruptedException {
    Queue<Cursor> cursors = new PriorityQueue<>(Comparator.comparingLong(Cursor::pseudonym));
    for (Source shard : shards) {
      cursors.add(new Cursor(shard));
    }
    Queue<CaTraffic> busiest = new PriorityQueue<>(LEAST_BUSY_FIRST);
    CaTraffic rest = takeNext(cursors);
    int restCas = 0;
    while (!cursors.isEmpty()) {
      CaTraffic ca = takeNext(cursors);
      onEach.accept(ca);
      busiest.add(ca);
      if (busiest.size() > limit) {
        rest = rest.plus(busiest.remove());
        restCas++;
      }
    }
    return new CaRanking(
        busiest.stream().sorted(LEAST_BUSY_FIRST.reversed()).toList(), rest, restCas);
  }

  /// The sum of all shards for the least pseudonym.
  private static CaTraffic takeNext(Queue<Cursor> cursors)
      throws TimeoutException, InterruptedException {
    CaTraffic sum = new CaTraffic(cursors.element().pseudonym(), 0, 0, 0);
    while (!cursors.isEmpty() && cursors.element().pseudonym() == sum.pseudonym()) {
      Cursor cursor = cursors.remove();
      sum = sum.plus(cursor.take());
      if (!cursor.batch.isEmpty()) {
        cursors.add(cursor);
      }
    }
    return sum;
  }

  /// The rows of a shard that are not merged yet. Its batch is empty only at the end.
  private static final class Cursor {
    private final Source shard;
    private final Deque<CaTraffic> batch = new ArrayDeque<>();
    private boolean hasMore;

    Cursor(Source shard) throws TimeoutException, InterruptedException {
      this.shard = shard;
      fill(CaTraffic.SEVERAL);
    }

    long pseudonym() {
      return batch.element().pseudonym();
    }

    CaTraffic take() throws TimeoutException, InterruptedException {
      CaTraffic row = batch.remove();
      if (batch.isEmpty() && hasMore) {
        fill(row.pseudonym() + 1);
      }
      return row;
    }

    private void fill(long from) throws TimeoutException, InterruptedException {
      batch.addAll(shard.read(from, ROWS_PER_BATCH));
      hasMore = batch.size() == ROWS_PER_BATCH;
    }
  }
}
