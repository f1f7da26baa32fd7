package org.beaconrelay.identity.list;

import java.io.IOException;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.beaconrelay.identity.BridgeIdentity;
import org.beaconrelay.identity.Revocations;
import org.beaconrelay.identity.list.VersionedEntries.Entry;
import org.jspecify.annotations.Nullable;

/// Changes a store to the second format while bridges and commands use it. The store works after
/// each write, and a further call continues.
///
/// 1. It copies the brokers to the pages, which nobody reads yet.
/// 2. One write of the [ListHead] changes the format. The records that have changed since step 1
///    stay in the head, where they count instead of their copies.
/// 3. It moves those to their pages.
public final class StoreUpgrade {
  private static final int MAX_ROUNDS = 20;

  private final VersionedEntries store;
  private final Revocations revocations = new Revocations();
  private final StoredList list;

  private StoreUpgrade(VersionedEntries store, InstantSource clock) throws IOException {
    this.store = store;
    String infoHash = BridgeIdentity.infoHashOf(StoreSetup.readKey(store));
    this.list = new StoredList(new StoreTurns(store, clock), infoHash, revocations, clock, _ -> {});
  }

  /// @return false if the store had the second format already
  public static boolean run(VersionedEntries store, InstantSource clock) throws IOException {
    return new StoreUpgrade(store, clock).run();
  }

  private boolean run() throws IOException {
    boolean hadPages = list.read().content().hasPages();
    BridgeRegister.create(store, true);
    for (int round = 0; round < MAX_ROUNDS; round++) {
      if (!list.head().content().hasPages()) {
        changeFormat();
      } else if (list.moveToPages(_ -> true)) {
        return !hadPages;
      }
    }
    throw new IOException("others keep changing the list of brokers. Try again");
  }

  private void changeFormat() throws IOException {
    // The pages before the head: if another upgrade finishes meanwhile, a write to them fails.
    List<@Nullable Entry> before = readPages(store);
    ListHead head = list.read().content();
    if (head.hasPages()) {
      return;
    }
    for (int page = 0; page < ListPage.COUNT; page++) {
      Entry entry = before.get(page);
      if (entry != null) { // after a rollback of the head, a page has the later revocations
        ListPage.parse(page, entry.fields()).brokers().values().forEach(revocations::remember);
      }
    }
    BrokerList copied = head.list().map(revocations::applyTo);
    List<BrokerList> pages = split(copied);
    if (writePages(store, before, pages)) {
      list.changeHead(
          latest ->
              // The copy of a broker that was removed meanwhile would bring it back.
              latest.hasPages()
                      || !latest.list().brokers().keySet().containsAll(copied.brokers().keySet())
                  ? latest
                  : latest
                      .with(
                          latest
                              .list()
                              .without(each -> each.equals(copied.brokers().get(each.id()))))
                      .withPages(pages));
    }
  }

  static List<BrokerList> split(BrokerList all) {
    List<BrokerList> pages = new ArrayList<>();
    for (int number = 0; number < ListPage.COUNT; number++) {
      int page = number;
      BrokerList part = all.without(broker -> ListPage.of(broker) != page);
      pages.add(new BrokerList(all.infoHash(), "", part.brokers()));
    }
    return pages;
  }

  static List<@Nullable Entry> readPages(VersionedEntries store) throws IOException {
    List<@Nullable Entry> entries = new ArrayList<>();
    for (int page = 0; page < ListPage.COUNT; page++) {
      entries.add(store.read(ListPage.entryOf(page)));
    }
    return entries;
  }

  /// @param before from [#readPages]
  /// @return false if another process has written one since
  static boolean writePages(
      VersionedEntries store, List<@Nullable Entry> before, List<BrokerList> pages)
      throws IOException {
    for (int page = 0; page < ListPage.COUNT; page++) {
      Entry old = before.get(page);
      Map<String, String> fields = ListPage.toFields(pages.get(page));
      if ((old == null || !old.fields().equals(fields))
          && !store.write(ListPage.entryOf(page), fields, old == null ? 0 : old.version())) {
        return false;
      }
    }
    return true;
  }
}
