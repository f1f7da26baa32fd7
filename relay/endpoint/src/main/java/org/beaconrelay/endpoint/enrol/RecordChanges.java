package org.beaconrelay.endpoint.enrol;

import java.io.IOException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import org.beaconrelay.endpoint.net.Waits;

/// Writes the changes that brokers cause in a [StoredIdentity]: all that wait with one write, and
/// under load once a second. Every write makes the check-and-set of other processes fail, so
/// `beacon revoke` needs these gaps.
///
/// **Thread:** any; blocks. **Owns:** a virtual thread while changes wait.
final class RecordChanges {
  /// Changes the list in the store.
  interface Store {
    /// @return the list that the store has then
    BrokerList update(UnaryOperator<BrokerList> change) throws IOException;
  }

  static final int BURST = 10;
  private static final Duration INTERVAL = Duration.ofSeconds(1);

  private record Change(String id, UnaryOperator<InvitedBroker> function) {}

  private record Batch(List<Change> changes, CompletableFuture<BrokerList> result) {
    Batch() {
      this(new ArrayList<>(), new CompletableFuture<>());
    }
  }

  private final Store store;
  private final InstantSource clock;
  private final Allowance writes = new Allowance(BURST, INTERVAL);
  private Batch waiting = new Batch();
  private boolean isWriting;

  RecordChanges(Store store, InstantSource clock) {
    this.store = store;
    this.clock = clock;
  }

  /// @return the list that the store has afterwards
  BrokerList apply(String id, UnaryOperator<InvitedBroker> change) throws IOException {
    return Waits.await(add(new Change(id, change)), Waits.FOREVER); // the store has timeouts
  }

  private synchronized CompletableFuture<BrokerList> add(Change change) {
    waiting.changes().add(change);
    if (!isWriting) {
      isWriting = true;
      Thread.ofVirtual().name("beacon-store-changes").start(this::writeAll);
    }
    return waiting.result();
  }

  private void writeAll() {
    do {
      Waits.sleep(writes.delay(clock.instant()));
      Batch batch = take();
      try {
        batch.result().complete(store.update(list -> applyAll(batch.changes(), list)));
      } catch (IOException | RuntimeException e) {
        batch.result().completeExceptionally(e);
      }
      writes.take(clock.instant());
    } while (goesOn());
  }

  private synchronized Batch take() {
    Batch batch = waiting;
    waiting = new Batch();
    return batch;
  }

  private synchronized boolean goesOn() {
    isWriting = !waiting.changes().isEmpty();
    return isWriting;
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
