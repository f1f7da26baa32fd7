package org.beaconrelay.identity.list;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Collection;
import java.util.HashSet;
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
import org.beaconrelay.identity.RefusedException;
import org.beaconrelay.identity.Revocations;
import org.beaconrelay.identity.Timing;
import org.beaconrelay.identity.list.VersionedEntries.Entry;
import org.jspecify.annotations.Nullable;

/// Reads and changes the entries with the brokers of a store: the [ListHead], and in the second
/// format each [ListPage]. All that it reads or writes goes to the [KnownBrokers].
///
/// A page is read when its stamp in the head has changed. A writer changes the page first, then the
/// stamp. If it dies between them, the next process that reads the page mends the stamp. A lockout
/// or an invitation cannot wait for that, so its writer first spoils the stamp, which makes every
/// bridge look.
///
/// The list counts as read only if the store vouches for the head, or a write of it has succeeded.
/// Otherwise a standby that has lost its cluster could hide revocations for ever.
///
/// **Thread:** any; blocks.
final class StoredList {
  interface Change<T> {
    /// Can be called several times, also with its own result.
    T apply(T before) throws IOException;
  }

  /// @param lacksRevocations whether [Revocations] knows more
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
  /// @param wasLatest whether it did fit that stamp, or was written. Otherwise a node that lags may
  ///   have answered.
  /// @param ends of the certificates of its brokers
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

  /// Another bridge may have renewed a certificate, which changes no stamp. So its page is read
  /// once at this time before the end that is known here, and with each refresh in the last
  /// seconds.
  private static final Duration EARLY_LOOK = Duration.ofMinutes(5);

  private static final Duration LAST_LOOKS = Duration.ofSeconds(10);

  /// Long enough for a broker to repeat a request that has timed out.
  private static final Duration LATELY = Duration.ofMinutes(1);

  /// What a store keeps of an entry by default.
  private static final int KEPT_VERSIONS = 10;

  /// A rollback changes no stamp, so each page is read again after this time. A large one waits
  /// longer, so that the traffic does not grow with the list.
  private static final Duration MIN_REREAD = Duration.ofHours(1);

  private static final Duration REREAD_PER_BROKER = Duration.ofMinutes(5);

  final KnownBrokers known = new KnownBrokers();
  final RefusedPages refused = new RefusedPages();

  private final StoreTurns store;
  private final String infoHash;
  private final Revocations revocations;
  private final Timing clock;
  private final LongConsumer onRead;
  private final Map<Integer, Page> pages = new ConcurrentHashMap<>();

  /// The pages that were not read since [#onAsked] had a doubt.
  private final Set<Integer> doubted = ConcurrentHashMap.newKeySet();

  private volatile Head head;
  private volatile boolean hasLaterFormat;
  private volatile boolean isVouchedFor;

  /// When the last read of the head began that is known to have found the latest one.
  private long latestNs;

  private long readNs;

  /// @param onRead see `BridgeIdentity.onRead`
  StoredList(
      StoreTurns store,
      String infoHash,
      Revocations revocations,
      InstantSource clock,
      LongConsumer onRead) {
    this.store = store;
    this.infoHash = infoHash;
    this.revocations = revocations;
    this.clock = Timing.of(clock);
    this.onRead = onRead;
    this.readNs = this.clock.nanoTime();
    this.head =
        new Head(
            new Entry(Map.of(), 0), new ListHead(new BrokerList(infoHash, "", Map.of())), false);
  }

  /// As it was read last.
  Head head() {
    return head;
  }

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
          refused.onCurrent(first.content());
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
        loadStalePage(page);
      }
    }
  }

  private void loadStalePage(int number) throws IOException {
    try {
      loadPage(number);
    } catch (RefusedException e) {
      // The head again, because a token that has just expired must cut nobody off.
      readHead();
      refused.onRefused(head.content(), this::isStale, known.all());
      throw new RefusedException(
          e.getMessage() + ": format 2 also needs `read` and `update` on `bridges` and `pages/*`");
    }
  }

  /// Uses what it reads, unless that [#isBehind].
  private Reading readHead() throws IOException {
    long begunNs = clock.nanoTime();
    VersionedEntries.Copy copy = store.readLatest(StoreSetup.BROKERS);
    Entry entry = StoreTurns.require(StoreSetup.BROKERS, copy.entry());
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
    if (!store.confirm(StoreSetup.BROKERS, entry)) {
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

  /// A page that does not fit its stamp can lack a revocation, until [#mendStamps] has settled it.
  private void onRead(long begunNs) {
    readNs = begunNs;
    if (pages.entrySet().stream().allMatch(page -> isSettled(page.getKey(), page.getValue()))) {
      onRead.accept(begunNs);
    }
  }

  /// Whether a read of the whole list has begun since then. Needs the turn.
  boolean wasReadSince(long thenNs) {
    return readNs - thenNs >= 0;
  }

  private void use(Entry entry) throws IOException {
    if (!entry.equals(head.entry())) {
      try {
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
    return head.content().hasPages() && (page == null || !page.stamp().equals(stampOf(number)));
  }

  private String stampOf(int page) {
    return head.content().hasPages() ? head.content().stamps().get(page) : "";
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

  /// A rollback is a further version, so those before it have the revocations that it has undone.
  private void rememberEarlierVersions(int number, long latest) throws IOException {
    for (long version = latest - 1; version > Math.max(0, latest - KEPT_VERSIONS); version--) {
      BrokerList list = parseIfWhole(number, store.read(ListPage.entryOf(number), version));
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
          : requireOwn(ListPage.entryOf(number), ListPage.parse(number, entry.fields()));
    } catch (IOException _) {
      return null; // such damage is the usual reason for a rollback
    }
  }

  private void use(Entry entry, ListHead content) throws IOException {
    BrokerList list = requireOwn(StoreSetup.BROKERS, content.list());
    // An unchecked broker must not count as the successor of one that has its name.
    list.without(content::isUnchecked).brokers().values().forEach(revocations::remember);
    BrokerList applied = list.map(revocations::applyTo);
    applied.brokers().values().forEach(known::put);
    if (!content.hasPages()) { // else a broker that has left is known until its page is read
      known.remove(broker -> !list.brokers().containsKey(broker.id()));
      pages.clear();
      refused.onCurrent(content);
    }
    // After a restore, a record can leave the head without a new stamp.
    head.list().brokers().values().stream()
        .filter(broker -> !list.brokers().containsKey(broker.id()))
        .forEach(broker -> pages.remove(ListPage.of(broker)));
    head = new Head(entry, content, !applied.equals(list));
  }

  /// @param isWritten whether this process has just written it, so that it is surely the latest
  private Page use(int number, Entry entry, BrokerList list, boolean isWritten) throws IOException {
    requireOwn(ListPage.entryOf(number), list).brokers().values().forEach(revocations::remember);
    BrokerList applied = withRevocations(list);
    String digest = ListPage.digestOf(list);
    Page page =
        new Page(
            entry,
            list,
            digest,
            stampOf(number),
            isWritten || stampOf(number).startsWith(digest),
            !applied.equals(list),
            clock.instant(),
            applied.brokers().values().stream()
                .filter(broker -> broker.denied() == null)
                .map(InvitedBroker::certifiedUntil)
                .filter(Objects::nonNull)
                .collect(Collectors.toCollection(TreeSet::new)));
    if (head.content().hasPages()) {
      applied.without(this::isInHead).brokers().values().forEach(known::put);
      if (page.wasLatest()) {
        known.remove(
            broker ->
                !list.brokers().containsKey(broker.id())
                    && ListPage.of(broker) == number
                    && !isInHead(broker));
      }
      pages.put(number, page);
    }
    return page;
  }

  private BrokerList requireOwn(String entry, BrokerList list) throws IOException {
    if (!list.infoHash().equals(infoHash)) {
      throw new IOException("the entry `%s` belongs to another bridge CA".formatted(entry));
    }
    return list;
  }

  private boolean isInHead(InvitedBroker broker) {
    return head.list().brokers().containsKey(broker.id());
  }

  /// A copy of a record of the head has not lost its revocation, but waits for it.
  private BrokerList withRevocations(BrokerList page) {
    return page.map(broker -> isInHead(broker) ? broker : revocations.applyTo(broker));
  }

  private boolean isStamped(int number, Page page) {
    return !head.content().hasPages() || head.content().describes(number, page.digest());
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

  /// Whether [#changePage] would write some back, as after a restore.
  boolean lacksRevocations(int number) {
    Page page = pages.get(number);
    return page != null && page.lacksRevocations();
  }

  /// A broker without a valid certificate in its record may have one from another bridge. Its end
  /// must become known here, or nothing would look for the renewal. A record with a login has none.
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

  /// Also writes back what the head has lost.
  ///
  /// @return what the store has then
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
          if (!writer.write(StoreSetup.BROKERS, fields, before.entry().version())) {
            return null;
          }
          use(new Entry(fields, before.entry().version() + 1), after);
          onLatest(reading);
          return head;
        });
  }

  /// Also writes back what the page has lost, and mends its stamp.
  ///
  /// @return what the store has then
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
              !content.hasPages() || content.describes(number, page.digest())
                  ? content
                  : stamp(content, number, page));
    }
    return page.list();
  }

  /// A stamp that has changed since the page was written can be that of a later change. This digest
  /// in its place would vouch for an old copy, so the next reader has to settle the page.
  private static ListHead stamp(ListHead head, int number, Page page) {
    if (head.stamps().get(number).equals(page.stamp()) || head.describes(number, page.digest())) {
      return head.withStamp(number, page.digest());
    }
    return head.isSpoilt(number) ? head : head.withSpoiltStamp(number);
  }

  /// Settles the pages that do not fit their stamps. A writer has died or is not done yet, or a
  /// node that lags has answered, so they can lack a lockout.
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

  /// Spoils the stamp before a lockout or an invitation that bridges do not find in the head.
  private void announce(int number, BrokerList before, BrokerList after) throws IOException {
    boolean locksOut = after.locksOutAnyOf(before.without(this::isInHead));
    Set<String> ids = after.without(this::isInHead).brokers().keySet();
    if (locksOut || !before.brokers().keySet().containsAll(ids)) {
      changeHead(
          content ->
              content.hasPages()
                  ? (locksOut ? content.withRevocation() : content).withSpoiltStamp(number)
                  : content);
    }
  }

  /// Moves records from the head to their pages. It does nothing in the first format.
  ///
  /// @return whether all have moved; false if one has changed meanwhile
  boolean moveToPages(Predicate<InvitedBroker> moves) throws IOException {
    for (int number : inHead(moves).stream().map(ListPage::of).distinct().sorted().toList()) {
      moveToPage(number, moves.and(broker -> ListPage.of(broker) == number));
    }
    return inHead(moves).isEmpty();
  }

  private void moveToPage(int number, Predicate<InvitedBroker> moves) throws IOException {
    Set<InvitedBroker> dropped = new HashSet<>();
    Page page =
        writePage(
            number,
            list -> {
              readHead(); // after the page, or this could overwrite a record that has moved
              dropped.clear();
              dropped.addAll(inHead(moves.and(broker -> hasTakenName(broker, list))));
              return list.edit(
                  brokers ->
                      inHead(moves.and(broker -> !dropped.contains(broker)))
                          .forEach(each -> brokers.put(each.id(), revocations.applyTo(each))));
            });
    Predicate<InvitedBroker> isDone =
        each -> dropped.contains(each) || each.equals(page.list().brokers().get(each.id()));
    changeHead(
        content ->
            content.hasPages()
                ? stamp(content.with(content.list().without(isDone)), number, page)
                : content);
  }

  /// Moves the brokers that an earlier program has invited to their pages, or drops them if their
  /// names are taken.
  void checkNames() throws IOException {
    if (!inHead(this::isUnchecked).isEmpty()) {
      moveToPages(this::isUnchecked);
      read(); // forgets those that were dropped
    }
  }

  private boolean isUnchecked(InvitedBroker broker) {
    return head.content().isUnchecked(broker);
  }

  private boolean hasTakenName(InvitedBroker broker, BrokerList page) {
    return isUnchecked(broker)
        && page.edit(all -> all.putAll(head.list().brokers())).named(broker.name()).stream()
            .anyMatch(other -> !other.id().equals(broker.id()) && other.isActive(clock.instant()));
  }

  private Collection<InvitedBroker> inHead(Predicate<InvitedBroker> wanted) {
    ListHead content = head.content();
    return content.hasPages()
        ? content.list().brokers().values().stream().filter(wanted).toList()
        : List.of();
  }
}
