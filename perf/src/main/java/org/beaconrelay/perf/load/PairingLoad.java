package org.beaconrelay.perf.load;

import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.Deque;
import java.util.Optional;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.beaconrelay.perf.pairs.LimitException;
import org.beaconrelay.perf.pairs.PairSockets;
import org.beaconrelay.perf.pairs.PairSource;

/// Opens pairs at a set rate. Each pair lives for one request of the broker and the bridge's reply.
///
/// Connections are opened, and bridges wait, some time before a pair is due. So the latency covers
/// only the time from the broker's announce to the last byte of the reply.
///
/// The rate grows during the warm-up, because a relay that has just started is many times slower.
final class PairingLoad extends Load {
  private static final long MAX_PREPARATION_NS = TimeUnit.MILLISECONDS.toNanos(200);
  private static final double FIRST_SHARE = 0.1;

  /// A pair has five steps that can each wait until a timeout: two connects, two announces, and its
  /// data.
  private static final int STEPS = 5;

  /// More overdue pairs would only compete for the processor, and reach their timeouts.
  private static final int MAX_OVERDUE = 300;

  /// At a high rate, pairs are prepared later, so that their brokers stay below `--max-pending`.
  /// The round trips of a distant relay come on top.
  private static final int MAX_PREPARED = 500;

  /// TCP and TLS of both links, the bridge's announce and its proof, and one to spare.
  private static final int PREPARATION_ROUND_TRIPS = 7;

  /// The broker's announce and its proof, request and reply.
  private static final int PAIR_ROUND_TRIPS = 4;

  /// Garbage would make the generator collect every few seconds. With hundreds of prepared pairs,
  /// that takes milliseconds, which would count as the relay's latency.
  private static final Deque<ByteBuffer> SPARE_BUFFERS = new ConcurrentLinkedDeque<>();

  private final PairSource pairs;
  private final int perSecond;
  private final AtomicInteger underWay = new AtomicInteger();
  private final int requestBytes;
  private final int replyBytes;
  private final long intervalNs;
  private final long warmupNs;
  private final long startNs;
  private final ExecutorService executor = Executors.newVirtualThreadPerTaskExecutor();
  private final Thread scheduler = Thread.ofPlatform().daemon().unstarted(this::schedule);

  // The scheduler counts completed pairs in periods of one lifetime.
  private long periodStartNs = System.nanoTime();
  private long doneBeforePeriod;
  private long mostDoneInPeriod;

  PairingLoad(PairSource pairs, int perSecond, int requestBytes, int replyBytes, Duration warmup) {
    this.pairs = pairs;
    this.perSecond = perSecond;
    this.requestBytes = requestBytes;
    this.replyBytes = replyBytes;
    this.intervalNs = TimeUnit.SECONDS.toNanos(1) / perSecond;
    this.warmupNs = warmup.toNanos();
    this.startNs = System.nanoTime() + preparationNs();
    scheduler.start();
  }

  private long preparationNs() {
    return Math.min(MAX_PREPARATION_NS, MAX_PREPARED * intervalNs)
        + PREPARATION_ROUND_TRIPS * pairs.roundTrip().toNanos();
  }

  private long lifetimeNs() {
    return preparationNs() + PAIR_ROUND_TRIPS * pairs.roundTrip().toNanos();
  }

  @Override
  Duration lead() {
    return pairs.roundTrip().multipliedBy(PREPARATION_ROUND_TRIPS + PAIR_ROUND_TRIPS);
  }

  private void schedule() {
    long dueNs = startNs;
    while (!isStopping()) {
      long pairDueNs = dueNs;
      if (underWay.get() < maxUnderWay()) {
        underWay.incrementAndGet();
        executor.execute(() -> run(pairDueNs));
      } else {
        miss(1);
      }
      dueNs += gapNs(dueNs - startNs, intervalNs, warmupNs);
      sleepUntil(dueNs - preparationNs());
    }
  }

  /// The time until the next pair. No long gap of the warm-up reaches into the measurement, where a
  /// low rate would then seem to fall short.
  static long gapNs(long elapsedNs, long intervalNs, long warmupNs) {
    if (elapsedNs >= warmupNs) {
      return intervalNs;
    }
    double share = Math.max(FIRST_SHARE, (double) elapsedNs / warmupNs);
    return Math.max(intervalNs, Math.min((long) (intervalNs / share), warmupNs - elapsedNs));
  }

  /// A distant relay needs more pairs under way, but an overloaded one seems distant too. So their
  /// number grows only with the rate that was reached, as in TCP's slow start.
  private long maxUnderWay() {
    long done = done();
    mostDoneInPeriod = Math.max(mostDoneInPeriod, done - doneBeforePeriod);
    long nowNs = System.nanoTime();
    if (nowNs - periodStartNs > lifetimeNs()) {
      periodStartNs = nowNs;
      doneBeforePeriod = done;
    }
    return MAX_OVERDUE + Math.min(lifetimeNs() / intervalNs, MAX_PREPARED + 2 * mostDoneInPeriod);
  }

  private void run(long dueNs) {
    try (PairSource.Pending pending = pairs.prepare()) {
      if (dueNs - System.nanoTime() > 0) {
        sleepUntil(dueNs);
        recordDelay(dueNs);
      } else {
        recordUnprepared(dueNs);
      }
      try (PairSockets pair = pending.join()) {
        if (requestBytes > 0) {
          transfer(pair.broker(), pair.bridge(), requestBytes, dueNs);
          transfer(pair.bridge(), pair.broker(), replyBytes, ~dueNs);
        } else {
          pair.resetOnClose();
        }
        complete(dueNs);
      }
    } catch (LimitException e) {
      reject(e);
    } catch (IOException e) {
      fail(e);
    } finally {
      underWay.decrementAndGet();
    }
  }

  @Override
  Optional<Rate> rate() {
    return Optional.of(new Rate("pairings", perSecond, "pairings per second", 1));
  }

  /// @param content identifies the message
  static void transfer(SocketChannel from, SocketChannel to, int length, long content)
      throws IOException {
    ByteBuffer sent = buffer(length);
    while (sent.remaining() >= Long.BYTES) {
      sent.putLong(content);
    }
    sent.rewind();
    while (sent.hasRemaining()) {
      from.write(sent);
    }
    ByteBuffer received = buffer(length);
    while (received.hasRemaining()) {
      if (to.read(received) < 0) {
        throw new EOFException("a pair ended before its message had arrived");
      }
    }
    if (!received.flip().equals(sent.flip())) {
      throw new IOException("a pair delivered wrong data");
    }
    SPARE_BUFFERS.push(sent);
    SPARE_BUFFERS.push(received);
  }

  private static ByteBuffer buffer(int length) {
    ByteBuffer spare = SPARE_BUFFERS.poll();
    return spare == null || spare.capacity() < length
        ? ByteBuffer.allocate(length)
        : spare.clear().limit(length);
  }

  @Override
  void finish() throws IOException, InterruptedException {
    stop();
    scheduler.join();
    awaitLast(executor, FINISH_TIMEOUT.multipliedBy(STEPS));
  }

  @Override
  public void close() {
    stop();
    executor.shutdownNow();
  }
}
