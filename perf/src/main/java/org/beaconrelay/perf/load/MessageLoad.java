package org.beaconrelay.perf.load;

import java.io.IOException;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.beaconrelay.perf.pairs.PairSockets;

/// Sends messages at a set rate through all pairs in turn. Latency is measured from when a message
/// was due until it has arrived.
final class MessageLoad extends Load {
  private final List<MessageStream> streams = new ArrayList<>();
  private final int perSecond;
  private final long intervalNs;
  private final Selector selector = Selector.open();
  private final Thread sender = Thread.ofPlatform().daemon().unstarted(this::send);
  private final Thread receiver = Thread.ofPlatform().daemon().unstarted(this::receive);
  private final AtomicLong sent = new AtomicLong();

  MessageLoad(List<PairSockets> pairs, int perSecond, int sizeBytes) throws IOException {
    this.perSecond = perSecond;
    this.intervalNs = TimeUnit.SECONDS.toNanos(1) / perSecond;
    for (PairSockets pair : pairs) {
      MessageStream stream = new MessageStream(pair, sizeBytes);
      pair.bridge().register(selector, SelectionKey.OP_READ, stream);
      streams.add(stream);
    }
    receiver.start();
    sender.start();
  }

  private void send() {
    long dueNs = System.nanoTime();
    try {
      for (int next = 0; !isStopping(); next = (next + 1) % streams.size()) {
        sleepUntil(dueNs);
        dueNs = skipBacklog(dueNs, intervalNs);
        recordDelay(dueNs);
        boolean isBehind = sent.getPlain() - done() > perSecond * MAX_BACKLOG.toSeconds();
        if (!isBehind && streams.get(next).send(dueNs)) {
          sent.lazySet(sent.getPlain() + 1);
        } else {
          miss(1);
        }
        dueNs += intervalNs;
      }
    } catch (IOException e) {
      fail(e);
    }
  }

  private void receive() {
    selectUntilClosed(selector, this::receive);
  }

  private void receive(SelectionKey key) {
    MessageStream stream = (MessageStream) key.attachment();
    try {
      if (stream.receive()) {
        complete(stream.receivedDueNs());
      }
    } catch (IOException e) {
      key.cancel();
      fail(e);
    }
  }

  @Override
  void finish() throws IOException, InterruptedException {
    stop();
    sender.join();
    boolean isComplete = await(FINISH_TIMEOUT, this::hasEnded);
    throwFailure();
    if (!isComplete) {
      throw new IOException(
          "%d of %d messages did not arrive".formatted(sent.get() - done(), sent.get()));
    }
  }

  private boolean hasEnded() throws IOException {
    for (MessageStream stream : streams) {
      stream.sendRest();
    }
    return failure().isDone() || done() == sent.get();
  }

  @Override
  Optional<Rate> rate() {
    return Optional.of(new Rate("messages", perSecond, "messages per second", 1));
  }

  @Override
  public void close() throws IOException {
    stop();
    selector.close();
  }
}
