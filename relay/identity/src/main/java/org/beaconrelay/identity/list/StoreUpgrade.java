package org.beaconrelay.identity.list;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import org.beaconrelay.identity.RefusedException;
import org.beaconrelay.identity.Revocations;
import org.beaconrelay.identity.list.StoreTurns.Writer;
import org.beaconrelay.identity.list.VersionedEntries.Entry;
import org.jspecify.annotations.Nullable;

/// The upgrade of a store from format 1, in which the entry `brokers` has all records. The store
/// works after each write, also for processes that use it meanwhile. Any number of upgrades can
/// overlap.
///
/// 1. It notes in the [BridgeRegister] that bridges may serve which never report.
/// 2. It copies the brokers to the pages, which nobody reads yet.
/// 3. One write of the [ListHead] changes the format. The records that have changed since step 2
///    stay in the head, where they count instead of their copies.
///
/// **Thread:** any; blocks.
public final class StoreUpgrade {
  private final StoreTurns store;
  private final String infoHash;
  private final Revocations revocations;
  private final AtomicBoolean hasUpgraded = new AtomicBoolean();

  /// @param revocations as this process knows them. A restore to format 1 must not undo them.
  StoreUpgrade(StoreTurns store, String infoHash, Revocations revocations) {
    this.store = store;
    this.infoHash = infoHash;
    this.revocations = revocations;
  }

  /// The first right that an upgrade needs, and this client lacks; null if it has all. Writes
  /// nothing.
  public static @Nullable String lackedRight(VersionedEntries store) throws IOException {
    List<String> names = new ArrayList<>(List.of(ListHead.ENTRY, BridgeRegister.ENTRY));
    IntStream.range(0, ListPage.COUNT).mapToObj(ListPage::entryOf).forEach(names::add);
    Map<String, Set<String>> rights = store.rightsOn(names);
    for (String name : names) {
      Set<String> granted = rights.getOrDefault(name, Set.of());
      for (String right : List.of("read", "update", "create")) {
        // An interrupted upgrade, or a rollback, leaves entries that need no `create`.
        if (!granted.contains(right) && (!right.equals("create") || store.read(name) == null)) {
          return "`%s` on `%s`".formatted(right, name);
        }
      }
    }
    return null;
  }

  /// Whether this process has upgraded the store since the last call.
  boolean takeHasUpgraded() {
    return hasUpgraded.getAndSet(false);
  }

  /// @param head as it was just read
  /// @return the same if it has pages, or else a later one that has
  Entry ensurePages(Entry head) throws IOException {
    if (ListHead.hasPages(head)) {
      return head;
    }
    try {
      return run();
    } catch (RefusedException e) {
      throw new RefusedException(
          "the list of brokers has format 1, and stays as it is (%s). Its upgrade needs the right `create` on the entries `bridges` and `pages/*`, besides `read` and `update` there and on `brokers`. Grant that, or run `beacon store upgrade` with a token that has it"
              .formatted(e.getMessage()));
    }
  }

  private Entry run() throws IOException {
    Entry head = store.run(_ -> store.readProven(ListHead.ENTRY));
    if (ListHead.hasPages(head)) { // a standby lags, or another upgrade has come first
      return head;
    }
    listOf(head); // a damaged list causes no write
    store.run(writer -> BridgeRegister.prepare(store.entries(), true, writer) ? head : null);
    Entry upgraded = store.run(new Copy());
    hasUpgraded.set(true);
    return upgraded;
  }

  private BrokerList listOf(Entry head) throws IOException {
    BrokerList list = BrokerList.parse(head.fields()).requireOf(infoHash, ListHead.ENTRY);
    list.brokers().values().forEach(revocations::remember);
    return list;
  }

  /// Steps 2 and 3. If a writer comes before step 3, only that is repeated, so a busy list gets its
  /// upgrade too.
  private final class Copy implements StoreTurns.Attempt<Entry> {
    /// The list that the pages have; null if they are still to be written.
    private @Nullable BrokerList copied;

    @Override
    public @Nullable Entry run(Writer writer) throws IOException {
      // The pages before the head: if another upgrade finishes meanwhile, a write to them fails.
      List<@Nullable Entry> pages = copied == null ? ListPage.readAll(store.entries()) : List.of();
      // Step 3 is its own proof. A standby that lags would reject it after each write for a proof.
      Entry head = copied == null ? store.readProven(ListHead.ENTRY) : store.read(ListHead.ENTRY);
      if (head == null || ListHead.hasPages(head)) {
        return head;
      }
      BrokerList latest = listOf(head);
      if (copied == null) {
        copied = copy(latest, pages, writer);
      }
      return copied == null ? null : changeFormat(head.version(), latest, copied, writer);
    }

    /// @return null if another process has come first
    private @Nullable BrokerList copy(BrokerList all, List<@Nullable Entry> before, Writer writer)
        throws IOException {
      for (int page = 0; page < ListPage.COUNT; page++) {
        Entry entry = before.get(page);
        if (entry != null) { // after a rollback of the head, a page has the later revocations
          ListPage.parse(page, entry.fields()).brokers().values().forEach(revocations::remember);
        }
      }
      BrokerList list = all.map(revocations::applyTo);
      return ListPage.writeAll(writer, before, ListPage.split(list)) ? list : null;
    }

    private @Nullable Entry changeFormat(
        long version, BrokerList latest, BrokerList inPages, Writer writer) throws IOException {
      if (!latest.brokers().keySet().containsAll(inPages.brokers().keySet())) {
        copied = null; // the copy of a broker that was removed meanwhile would bring it back
        return null;
      }
      BrokerList changed =
          latest
              .map(revocations::applyTo)
              .without(each -> each.equals(inPages.brokers().get(each.id())));
      Map<String, String> fields = ListHead.of(changed, ListPage.split(inPages)).toFields();
      return writer.write(ListHead.ENTRY, fields, version) ? new Entry(fields, version + 1) : null;
    }
  }
}
