package org.beaconrelay.perf.load;

import java.io.IOException;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.LongAdder;
import org.beaconrelay.perf.pairs.PairSockets;

/// Sends the next message of each pair as soon as the last one has arrived. So no two messages
/// merge, and the slower of relay and generator always has work.
final class SaturationLoad extends Load {
  private final List<Selector> selectors = new ArrayList<>();
  private final LongAdder arrived = new LongAdder();
  private final AtomicInteger underWay;

  SaturationLoad(List<PairSockets> pairs, int sizeBytes, int threads) throws IOException {
    underWay = new AtomicInteger(pairs.size());
    while (selectors.size() < threads) {
      selectors.add(Selector.open());
    }
    for (int i = 0; i < pairs.size(); i++) {
      MessageStream stream = new MessageStream(pairs.get(i), sizeBytes);
      pairs.get(i).bridge().register(selectors.get(i % threads), SelectionKey.OP_READ, stream);
      stream.send(System.nanoTime());
    }
    for (Selector selector : selectors) {
      Thread.ofPlatform().daemon().start(() -> selectUntilClosed(selector, this::receive));
    }
  }

  private void receive(SelectionKey key) {
    MessageStream stream = (MessageStream) key.attachment();
    try {
      if (!stream.receive()) {
        stream.sendRest();
        return;
      }
      arrived.increment();
      if (isStopping()) {
        underWay.decrementAndGet();
      } else {
        stream.send(stream.receivedDueNs() + 1);
      }
    } catch (IOException e) {
      key.cancel();
      fail(e);
    }
  }

  @Override
  long done() {
    return arrived.sum();
  }

  @Override
  void finish() throws IOException, InterruptedException {
    stop();
    boolean isComplete = await(FINISH_TIMEOUT, () -> failure().isDone() || underWay.get() == 0);
    throwFailure();
    if (!isComplete) {
      throw new IOException("%d messages did not arrive".formatted(underWay.get()));
    }
  }

  @Override
  public void close() throws IOException {
    stop();
    IdleLinks.close(selectors);
  }
}
