package org.beaconrelay.identity.list;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.beaconrelay.identity.BridgeIdentity;
import org.beaconrelay.identity.InvitedBroker;

/// Brokers without certificates, which would take most of the time of a test with many.
public final class Records {
  private Records() {}

  public static InvitedBroker of(String name, Instant now) {
    String id = UUID.randomUUID().toString().replace("-", "");
    Instant end = now.plus(Duration.ofDays(30));
    return new InvitedBroker(id, name, new TreeSet<>(), false, now, end, "", null, null, null);
  }

  /// Adds `site-0` and so on.
  public static List<InvitedBroker> add(BridgeIdentity identity, int count, Instant now)
      throws IOException {
    List<InvitedBroker> added = new ArrayList<>();
    identity.add(
        IntStream.range(0, count).mapToObj(i -> of("site-" + i, now)).toList(), added::add);
    return added;
  }

  /// The entry `brokers` as a version sees it that knows only the first format.
  static BrokerList readAsEarlierVersion(MemoryEntries store) throws IOException {
    BrokerList list = BrokerList.parse(store.entry("brokers").fields());
    return new BrokerList(list.infoHash(), list.relay(), list.brokers(), Map.of());
  }

  /// Such a version drops the fields that it does not know.
  static void writeAsEarlierVersion(MemoryEntries store, UnaryOperator<BrokerList> change)
      throws IOException {
    store.replace("brokers", change.apply(readAsEarlierVersion(store)).toFields());
  }

  public static Collection<InvitedBroker> seenByEarlierVersion(MemoryEntries store)
      throws IOException {
    return readAsEarlierVersion(store).brokers().values();
  }

  /// The entry with the record of a broker.
  public static String pageOf(String name) {
    return ListPage.entryOf(ListPage.of(name));
  }
}
