package org.beaconrelay.endpoint.enrol;

import java.io.IOException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import org.beaconrelay.endpoint.net.Waits;
import org.jspecify.annotations.Nullable;

/// Writes the changes that brokers cause in a [StoredIdentity]: all that wait with one write for
/// each entry, and under load once a second. Every write makes the check-and-set of other processes
/// fail, so commands need these gaps.
///
/// **Thread:** any; blocks. **Owns:** a virtual thread while changes wait.
final class RecordChanges {
  static final int BURST = 10;
  private static final Duration INTERVAL = Duration.ofSeconds(1);

  private record Change(
      String id,
      UnaryOperator<InvitedBroker> function,
      CompletableFuture<Optional<InvitedBroker>> result) {}

  private final StoredList list;
  private final InstantSource clock;
  private final Allowance writes = new Allowance(BURST, INTERVAL);
  private List<Change> waiting = new ArrayList<>();
  private boolean isWriting;

  RecordChanges(StoredList list, InstantSource clock) {
    this.list = list;
    this.clock = clock;
  }

  /// See [BridgeIdentity#change].
  @Nullable InvitedBroker apply(String id, UnaryOperator<InvitedBroker> function)
      throws IOException {
    Change change = new Change(id, function, new CompletableFuture<>());
    add(change);
    return Waits.await(change.result(), Waits.FOREVER).orElse(null); // the store has timeouts
  }

  private synchronized void add(Change change) {
    waiting.add(change);
    if (!isWriting) {
      isWriting = true;
      Thread.ofVirtual().name("beacon-store-changes").start(this::writeAll);
    }
  }

  private void writeAll() {
    do {
      Waits.sleep(writes.delay(clock.instant()));
      List<Change> batch = take();
      try {
        write(batch);
      } catch (IOException | RuntimeException e) {
        batch.forEach(change -> change.result().completeExceptionally(e));
      }
      writes.take(clock.instant());
    } while (goesOn());
  }

  private synchronized List<Change> take() {
    List<Change> batch = waiting;
    waiting = new ArrayList<>();
    return batch;
  }

  private synchronized boolean goesOn() {
    isWriting = !waiting.isEmpty();
    return isWriting;
  }

  private void write(List<Change> batch) throws IOException {
    ListHead head = list.changeHead(before -> applyAll(batch, before)).content();
    Map<Integer, List<Change>> byPage = new TreeMap<>();
    for (Change change : batch) {
      InvitedBroker broker = list.known.find(change.id());
      if (broker == null || !head.hasPages() || head.list().brokers().containsKey(change.id())) {
        complete(change, head.list());
      } else {
        byPage.computeIfAbsent(ListPage.of(broker), _ -> new ArrayList<>()).add(change);
      }
    }
    for (Map.Entry<Integer, List<Change>> page : byPage.entrySet()) {
      BrokerList after =
          list.changePage(page.getKey(), before -> applyAll(page.getValue(), before));
      page.getValue().forEach(change -> complete(change, after));
    }
  }

  private static void complete(Change change, BrokerList after) {
    change.result().complete(Optional.ofNullable(after.brokers().get(change.id())));
  }

  private static ListHead applyAll(List<Change> changes, ListHead head) {
    ListHead after = head.with(applyAll(changes, head.list()));
    return head.hasPages() && after.list().locksOutAnyOf(head.list())
        ? after.withRevocation()
        : after;
  }

  private static BrokerList applyAll(List<Change> changes, BrokerList list) {
    return list.edit(
        brokers ->
            changes.forEach(
                change ->
                    brokers.computeIfPresent(
                        change.id(), (_, broker) -> change.function().apply(broker))));
  }
}
