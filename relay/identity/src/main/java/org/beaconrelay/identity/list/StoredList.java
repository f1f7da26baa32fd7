package org.beaconrelay.identity.list;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.beaconrelay.identity.InvitedBroker;
import org.beaconrelay.identity.Revocations;
import org.beaconrelay.identity.Timing;
import org.beaconrelay.identity.list.VersionedEntries.Entry;
import org.jspecify.annotations.Nullable;

/// The list of brokers in a store: the [ListHead] and each [ListPage]. It passes all records that
/// it reads or writes to the [KnownBrokers].
///
/// The head has a *stamp* for each page, with a digest of its content. A process polls only the
/// head, and reads a page when its stamp has changed.
///
/// A writer changes the page first, then the stamp. If it dies in between, the next process that
/// reads the page corrects the stamp. That is too late for a lockout or an invitation. So their
/// writer first *spoils* the stamp: it writes one that matches no content, which makes every bridge
/// read the page.
///
/// The list counts as read only if the store proves that the head is the latest one, or accepts a
/// write of it. Otherwise a standby that has lost its cluster could hide revocations for ever.
///
/// **Thread:** any; blocks.
final class StoredList {
  interface Change<T> {
    /// Can be called several times, also with its own result.
    T apply(T before) throws IOException;
  }

  /// @param lacksRevocations whether [Revocations] has a revocation that this head lacks
  record Head(Entry entry, ListHead content, boolean lacksRevocations) {
    BrokerList list() {
      return content.list();
    }
  }

  /// One read of the head.
  ///
  /// @param isLatest see [VersionedEntries.Copy]
  private record Reading(Entry entry, boolean isLatest, long begunNs) {}

  /// @param stamp that the head had before the page was read
  /// @param wasLatest whether the page matched that stamp, or this process wrote it. Otherwise a
  ///   node that lags may have answered.
  /// @param ends when the certificates of its brokers expire
  private record Page(
      Entry entry,
      BrokerList list,
      String digest,
      String stamp,
      boolean wasLatest,
      boolean lacksRevocations,
      Instant readAt,
      NavigableSet<Instant> ends) {}

  /// While many pages are read, the head is read this often, because revocations appear there.
  private static final long HEAD_INTERVAL_NS = 1_000_000_000;

  /// Another bridge may have renewed a certificate, which changes no stamp. So a page is read again
  /// this long before one of its certificates seems to expire. Within [#LAST_LOOKS] of the expiry,
  /// each refresh reads it.
  private static final Duration EARLY_LOOK = Duration.ofMinutes(5);

  private static final Duration LAST_LOOKS = Duration.ofSeconds(10);

  /// For [#wasReadLately]: long enough for a broker to repeat a request that has timed out.
  private static final Duration LATELY = Duration.ofMinutes(1);

  /// The number of versions that a store keeps of an entry by default.
  private static final int KEPT_VERSIONS = 10;

  /// A rollback changes no stamp, so each page is read again after this time. A large one waits
  /// longer, so that the traffic does not grow with the list.
  private static final Duration MIN_REREAD = Duration.ofHours(1);

  private static final Duration REREAD_PER_BROKER = Duration.ofMinutes(5);

  final KnownBrokers known = new KnownBrokers();

  private final StoreTurns store;
  private final String infoHash;
  private final Revocations revocations;
  private final Timing clock;
  private final LongConsumer onRead;
  private final Change<Entry> upgrade;
  private final Map<Integer, Page> pages = new ConcurrentHashMap<>();

  /// The pages that may have a certificate which this process does not know: see [#onAsked].
  private final Set<Integer> doubted = ConcurrentHashMap.newKeySet();

  private volatile Head head;
  private volatile boolean hasLaterFormat;
  private volatile boolean isVouchedFor;

  /// The start of the last read that is proven to have found the latest head.
  private long latestNs;

  private long readNs;

  /// @param onRead see `BridgeIdentity.onRead`
  /// @param upgrade gets each new head before its use: see [StoreUpgrade#ensurePages]
  StoredList(
      StoreTurns store,
      String infoHash,
      Revocations revocations,
      InstantSource clock,
      LongConsumer onRead,
      Change<Entry> upgrade) {
    this.store = store;
    this.infoHash = infoHash;
    this.revocations = revocations;
    this.clock = Timing.of(clock);
    this.onRead = onRead;
    this.upgrade = upgrade;
    this.readNs = this.clock.nanoTime();
    this.head =
        new Head(
            new Entry(Map.of(), 0),
            ListHead.of(new BrokerList(infoHash, Map.of(), Map.of()), List.of()),
            false);
  }

  /// The head as it was read last.
  Head head() {
    return head;
  }

  /// Whether a later version has changed the format. Then no broker is served.
  boolean hasLaterFormat() {
    return hasLaterFormat;
  }

  boolean isVouchedFor() {
    return isVouchedFor;
  }

  // ---- reading

  /// Reads the head, and the pages whose stamps have changed.
  ///
  /// @return the head up to which all changes are known now
  Head read() throws IOException {
    return store.run(
        _ -> {
          Reading reading = readHead();
          if (!confirm(reading)) {
            return null;
          }
          Head first = head;
          loadStalePages(reading);
          onRead(isCurrent() ? latestNs : reading.begunNs());
          return first;
        });
  }

  /// Like [#read], but never writes.
  void readAnyCopy() throws IOException {
    store.run(
        _ -> {
          Reading reading = readHead();
          loadStalePages(reading);
          return reading;
        });
  }

  void readOnlyHead() throws IOException {
    store.run(_ -> readHead());
  }

  private void loadStalePages(Reading first) throws IOException {
    Reading last = first;
    for (int page = 0; page < ListPage.COUNT; page++) {
      if (isStale(page) && clock.nanoTime() - last.begunNs() > HEAD_INTERVAL_NS) {
        last = readHead();
      }
      if (isStale(page)) {
        loadPage(page);
      }
    }
  }

  /// Reads the head, and uses it unless it [#isBehind].
  private Reading readHead() throws IOException {
    long begunNs = clock.nanoTime();
    VersionedEntries.Copy copy = store.entries().readLatest(ListHead.ENTRY);
    Entry entry = StoreTurns.require(ListHead.ENTRY, copy.entry());
    Reading reading = new Reading(entry, copy.isLatest(), begunNs);
    isVouchedFor = copy.isLatest();
    if (!isBehind(reading)) {
      use(entry);
    }
    if (reading.isLatest()) {
      onLatest(reading);
    }
    return reading;
  }

  /// Whether a standby has an earlier head than the known one. It lags, or the store was restored.
  private boolean isBehind(Reading reading) {
    return !reading.isLatest() && reading.entry().version() < head.entry().version();
  }

  /// @return whether it has found the latest head, which is then in use
  private boolean confirm(Reading reading) throws IOException {
    Entry entry = reading.entry();
    if (reading.isLatest()) {
      return true;
    }
    if (!store.entries().confirm(ListHead.ENTRY, entry)) {
      return false;
    }
    use(new Entry(entry.fields(), entry.version() + 1));
    onLatest(reading);
    return true;
  }

  private void onLatest(Reading reading) {
    latestNs = reading.begunNs();
    if (isCurrent()) {
      onRead(latestNs);
    }
  }

  /// Counts the list as read, unless a page does not match its stamp. Such a page can lack a
  /// revocation until [#mendStamps] has run.
  private void onRead(long begunNs) {
    readNs = begunNs;
    if (pages.entrySet().stream().allMatch(page -> isSettled(page.getKey(), page.getValue()))) {
      onRead.accept(begunNs);
    }
  }

  /// Whether a read of the whole list has begun since then. Call it inside [StoreTurns#run].
  boolean wasReadSince(long thenNs) {
    return readNs - thenNs >= 0;
  }

  private void use(Entry found) throws IOException {
    if (!found.equals(head.entry())) {
      try {
        Entry entry = upgrade.apply(found);
        use(entry, ListHead.parse(entry));
      } catch (ListHead.LaterFormatException e) {
        hasLaterFormat = true;
        throw e;
      }
    }
    hasLaterFormat = false;
  }

  private boolean isCurrent() {
    for (int page = 0; page < ListPage.COUNT; page++) {
      if (isStale(page)) {
        return false;
      }
    }
    return true;
  }

  private boolean isStale(int number) {
    Page page = pages.get(number);
    return number < head.content().stamps().size()
        && (page == null || !page.stamp().equals(stampOf(number)));
  }

  private String stampOf(int page) {
    return head.content().stamps().get(page);
  }

  private Page loadPage(int number) throws IOException {
    doubted.remove(number);
    Entry entry = store.read(ListPage.entryOf(number));
    Page last = pages.get(number);
    if (last != null && last.entry().equals(entry)) {
      return use(number, entry, last.list(), false);
    }
    BrokerList list = ListPage.parse(number, entry.fields());
    if (head.content().contradicts(number, ListPage.digestOf(list))) {
      rememberEarlierVersions(number, entry.version());
    }
    return use(number, entry, list, false);
  }

  /// A rollback writes old content as a new version. So the versions before it still have the
  /// revocations that it has undone.
  private void rememberEarlierVersions(int number, long latest) throws IOException {
    for (long version = latest - 1; version > Math.max(0, latest - KEPT_VERSIONS); version--) {
      BrokerList list =
          parseIfWhole(number, store.entries().read(ListPage.entryOf(number), version));
      if (list != null) {
        list.brokers().values().forEach(revocations::remember);
        if (head.content().describes(number, ListPage.digestOf(list))) {
          return;
        }
      }
    }
  }

  private @Nullable BrokerList parseIfWhole(int number, @Nullable Entry entry) {
    try {
      return entry == null
          ? null
          : ListPage.parse(number, entry.fields()).requireOf(infoHash, ListPage.entryOf(number));
    } catch (IOException _) {
      return null; // such damage is the usual reason for a rollback
    }
  }

  private void use(Entry entry, ListHead content) throws IOException {
    BrokerList list = content.list().requireOf(infoHash, ListHead.ENTRY);
    list.brokers().values().forEach(revocations::remember);
    BrokerList applied = list.map(revocations::applyTo);
    applied.brokers().values().forEach(known::put);
    // After a restore, a record can leave the head without a new stamp.
    head.list().brokers().values().stream()
        .filter(broker -> !list.brokers().containsKey(broker.id()))
        .forEach(broker -> pages.remove(ListPage.of(broker)));
    head = new Head(entry, content, !applied.equals(list));
  }

  /// @param isWritten whether this process has just written it, so that it is surely the latest
  private Page use(int number, Entry entry, BrokerList list, boolean isWritten) throws IOException {
    list.requireOf(infoHash, ListPage.entryOf(number))
        .brokers()
        .values()
        .forEach(revocations::remember);
    BrokerList applied = withRevocations(list);
    String digest = ListPage.digestOf(list);
    Page page =
        new Page(
            entry,
            list,
            digest,
            stampOf(number),
            isWritten || head.content().describes(number, digest),
            !applied.equals(list),
            clock.instant(),
            applied.brokers().values().stream()
                .filter(broker -> broker.denied() == null)
                .map(InvitedBroker::certifiedUntil)
                .filter(Objects::nonNull)
                .collect(Collectors.toCollection(TreeSet::new)));
    applied.without(this::isInHead).brokers().values().forEach(known::put);
    if (page.wasLatest()) {
      known.remove(
          broker ->
              !list.brokers().containsKey(broker.id())
                  && ListPage.of(broker) == number
                  && !isInHead(broker));
    }
    pages.put(number, page);
    return page;
  }

  private boolean isInHead(InvitedBroker broker) {
    return head.list().brokers().containsKey(broker.id());
  }

  /// Restores the revocations that a page has lost, but skips the brokers that are in the head. For
  /// example, a broker is revoked in the head while its page still has the earlier record. That
  /// page has lost nothing: [#moveToPages] brings it the revocation later.
  private BrokerList withRevocations(BrokerList page) {
    return page.map(broker -> isInHead(broker) ? broker : revocations.applyTo(broker));
  }

  private boolean isStamped(int number, Page page) {
    return head.content().describes(number, page.digest());
  }

  private boolean isSettled(int number, Page page) {
    return page.wasLatest() && isStamped(number, page);
  }

  /// Whether a page is known well enough to answer a request that changes nothing. It must match
  /// its stamp in the head, so that no lockout or invitation is missing.
  boolean wasReadLately(int number) {
    Page page = pages.get(number);
    Instant now = clock.instant();
    return page != null
        && !isStale(number)
        && isStamped(number, page)
        && !now.isBefore(page.readAt())
        && now.isBefore(page.readAt().plus(LATELY));
  }

  /// Whether the page has lost revocations, as after a restore. [#changePage] writes them back.
  boolean lacksRevocations(int number) {
    Page page = pages.get(number);
    return page != null && page.lacksRevocations();
  }

  /// A broker asks for access. If its record has no valid certificate, another bridge may have
  /// issued one, so its page is read again. Otherwise this bridge would not know when to look for
  /// the renewal. A record with a login never has a certificate.
  void onAsked(InvitedBroker broker) {
    Instant end = broker.certifiedUntil();
    if (broker.denied() == null
        && broker.login() == null
        && (end == null || !end.isAfter(clock.instant()))) {
      doubted.add(ListPage.of(broker));
    }
  }

  /// Whether another bridge may have issued a certificate that this one has to know now.
  boolean mayLackRenewal(int number) {
    Page page = pages.get(number);
    Instant now = clock.instant();
    return page != null
        && (doubted.contains(number)
            || hasEnd(page, page.readAt().plus(EARLY_LOOK), now.plus(EARLY_LOOK))
            || hasEnd(page, page.readAt(), now.plus(LAST_LOOKS)));
  }

  /// Whether it is time to look for a rollback.
  boolean isRereadDue(int number) {
    Page page = pages.get(number);
    if (page == null) {
      return false;
    }
    Duration age = Duration.between(page.readAt(), clock.instant());
    return age.compareTo(MIN_REREAD) > 0
        && age.compareTo(REREAD_PER_BROKER.multipliedBy(page.list().brokers().size())) > 0;
  }

  private static boolean hasEnd(Page page, Instant after, Instant until) {
    Instant end = page.ends().higher(after);
    return end != null && !end.isAfter(until);
  }

  // ---- changing

  /// Changes the head, and writes back the revocations that it has lost.
  ///
  /// @return the head that the store has then
  Head changeHead(Change<ListHead> change) throws IOException {
    return store.run(
        writer -> {
          Reading reading = readHead();
          if (isBehind(reading)) {
            confirm(reading);
            return null;
          }
          Head before = head;
          ListHead after =
              change.apply(before.content().with(before.list().map(revocations::applyTo)));
          if (after.equals(before.content())) {
            return confirm(reading) ? head : null;
          }
          Map<String, String> fields = after.toFields();
          if (!writer.write(ListHead.ENTRY, fields, before.entry().version())) {
            return null;
          }
          use(new Entry(fields, before.entry().version() + 1), after);
          onLatest(reading);
          return head;
        });
  }

  /// Changes a page, writes back the revocations that it has lost, and corrects its stamp.
  ///
  /// @return the page that the store has then
  BrokerList changePage(int number, Change<BrokerList> change) throws IOException {
    return changePage(number, change, _ -> {});
  }

  /// @param onSaved gets the page before its stamp is written, which can still fail
  BrokerList changePage(int number, Change<BrokerList> change, Consumer<BrokerList> onSaved)
      throws IOException {
    Page page = writePage(number, change);
    onSaved.accept(page.list());
    if (!isStamped(number, page)) {
      changeHead(
          content ->
              content.describes(number, page.digest()) ? content : stamp(content, number, page));
    }
    return page.list();
  }

  /// Stamps a page that this process has written. If the stamp has changed meanwhile, another
  /// writer may have a newer page, and this digest would mark an old copy as the latest. So the
  /// stamp is spoilt instead, and the next reader corrects it.
  private static ListHead stamp(ListHead head, int number, Page page) {
    if (head.stamps().get(number).equals(page.stamp()) || head.describes(number, page.digest())) {
      return head.withStamp(number, page.digest());
    }
    return head.isSpoilt(number) ? head : head.withSpoiltStamp(number);
  }

  /// Reads and stamps each page that does not match its stamp, because it can lack a lockout. That
  /// happens if a writer has died or is not done yet, or if a node that lags has answered.
  void mendStamps() throws IOException {
    for (int number = 0; number < ListPage.COUNT; number++) {
      Page page = pages.get(number);
      if (page != null && !isSettled(number, page)) {
        changePage(number, brokers -> brokers);
      }
    }
  }

  private Page writePage(int number, Change<BrokerList> change) throws IOException {
    return store.run(
        writer -> {
          Page before = loadPage(number);
          BrokerList after = change.apply(withRevocations(before.list()));
          // Only a write shows that a page with another stamp is the latest one.
          if (after.equals(before.list()) && isStamped(number, before)) {
            return before;
          }
          announce(number, before.list(), after);
          Map<String, String> fields = ListPage.toFields(after);
          long version = before.entry().version();
          return writer.write(ListPage.entryOf(number), fields, version)
              ? use(number, new Entry(fields, version + 1), after, true)
              : null;
        });
  }

  /// Spoils the stamp before a change of access or an invitation that bridges do not find in the
  /// head.
  private void announce(int number, BrokerList before, BrokerList after) throws IOException {
    boolean changesAccess = after.changesAccessOfAny(before.without(this::isInHead));
    Set<String> ids = after.without(this::isInHead).brokers().keySet();
    if (changesAccess || !before.brokers().keySet().containsAll(ids)) {
      changeHead(
          content -> (changesAccess ? content.withRevocation() : content).withSpoiltStamp(number));
    }
  }

  /// Moves records from the head to their pages. One that changes meanwhile stays.
  void moveToPages(Predicate<InvitedBroker> moves) throws IOException {
    for (int number : inHead(moves).stream().map(ListPage::of).distinct().sorted().toList()) {
      moveToPage(number, moves.and(broker -> ListPage.of(broker) == number));
    }
  }

  private void moveToPage(int number, Predicate<InvitedBroker> moves) throws IOException {
    Page page =
        writePage(
            number,
            list -> {
              readHead(); // after the page, or this could overwrite a record that has moved
              return list.edit(
                  brokers ->
                      inHead(moves)
                          .forEach(each -> brokers.put(each.id(), revocations.applyTo(each))));
            });
    Predicate<InvitedBroker> isDone = each -> each.equals(page.list().brokers().get(each.id()));
    changeHead(content -> stamp(content.with(content.list().without(isDone)), number, page));
  }

  private List<InvitedBroker> inHead(Predicate<InvitedBroker> wanted) {
    return head.list().brokers().values().stream().filter(wanted).toList();
  }
}
