package org.beaconrelay.identity.list;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.beaconrelay.base.files.IoProblems;
import org.beaconrelay.base.pki.PkiException;
import org.beaconrelay.base.text.Messages;
import org.beaconrelay.identity.BridgeIdentity;
import org.beaconrelay.identity.ConfirmationWait;
import org.beaconrelay.identity.ConfirmationWait.Subject;
import org.beaconrelay.identity.InvitedBroker;
import org.beaconrelay.identity.list.BridgeRegister.Bridge;
import org.beaconrelay.machines.tunnel.DenyReason;
import org.jspecify.annotations.Nullable;

/// The identity of a bridge in a secret store: see [StoreSetup].
///
/// It decides from the list of brokers that it has read last, so a store that is sealed or gone
/// ends no connection before that list has its maximum age. Each change reads its entry again, and
/// is written only if nobody else came first.
///
/// **Thread:** any; blocks, but not to look up a broker that it has known before.
public final class StoredIdentity extends BridgeIdentity {

  /// The minimum time between two reads that unknown brokers cause.
  private static final long LOOKUP_INTERVAL_NS = 250_000_000;

  /// After this time, a refresh leaves further pages to the next one, which must not be late.
  private static final long UPKEEP_NS = 2_000_000_000;

  private final StoreTurns store;
  private final Duration maxAge;
  private final StoreUpgrade upgrade;
  private final StoredList list;
  private final RecordChanges changes;
  private final SeenTimes seen;
  final BridgeRegister bridges;

  private volatile long lookupNs;
  private volatile int upkeepPage;

  /// True from [#register] until the first read after the bridge's report. Until then, `beacon
  /// revoke` may have missed this bridge, so it serves no broker.
  private volatile boolean isJoining;

  /// The version of the head with the latest revocation or change of services by this process.
  private volatile long revokedVersion;

  private volatile long revokedNs;

  private StoredIdentity(
      VersionedEntries entries, InstantSource clock, Duration maxAge, boolean mayWrite)
      throws IOException, PkiException {
    super(StoreSetup.readKey(entries), clock);
    this.store = new StoreTurns(entries, clock);
    this.lookupNs = this.clock.nanoTime() - LOOKUP_INTERVAL_NS;
    this.maxAge = maxAge;
    this.upgrade = new StoreUpgrade(store, infoHash(), revocations);
    this.list =
        new StoredList(
            store,
            infoHash(),
            revocations,
            clock,
            this::onRead,
            mayWrite ? upgrade::ensurePages : head -> head);
    this.changes = new RecordChanges(list, clock);
    this.seen = new SeenTimes(list);
    this.bridges = new BridgeRegister(store, clock, maxAge);
  }

  /// Reads the identity. It never creates one: a wrong mount looks like an empty store. A list of
  /// format 1 gets its [StoreUpgrade], also if a restore brings it back later.
  public static StoredIdentity open(VersionedEntries store, InstantSource clock)
      throws IOException {
    return open(store, clock, Duration.ZERO);
  }

  /// @param maxAge see [#isTooOld]; zero for no limit
  public static StoredIdentity open(VersionedEntries store, InstantSource clock, Duration maxAge)
      throws IOException {
    StoredIdentity identity = openUnread(store, clock, maxAge, true);
    identity.list.read();
    if (maxAge.isPositive()) { // its age counts from now
      identity.list.mendStamps();
    }
    return identity;
  }

  /// For a command that only reads, and whose token may allow no more. See [#isVouchedFor].
  public static StoredIdentity openToRead(VersionedEntries store, InstantSource clock)
      throws IOException {
    StoredIdentity identity = openUnread(store, clock, Duration.ZERO, false);
    identity.list.readAnyCopy();
    return identity;
  }

  @Override
  public boolean isVouchedFor() {
    return list.isVouchedFor();
  }

  /// For [#revoke] and what follows it. That needs one page, and reading all can take seconds.
  public static StoredIdentity openToRevoke(VersionedEntries store, InstantSource clock)
      throws IOException {
    StoredIdentity identity = openUnread(store, clock, Duration.ZERO, true);
    identity.list.readOnlyHead();
    return identity;
  }

  private static StoredIdentity openUnread(
      VersionedEntries store, InstantSource clock, Duration maxAge, boolean mayWrite)
      throws IOException {
    try {
      return new StoredIdentity(store, clock, maxAge, mayWrite);
    } catch (PkiException e) {
      throw new IOException("the entry `key` " + e.problem(), e);
    }
  }

  /// Reads the list as a bridge does, but not the key. It may write the head again, unchanged.
  ///
  /// @return the number of brokers in it
  public static int countBrokers(VersionedEntries entries) throws IOException {
    StoreTurns store = new StoreTurns(entries, InstantSource.system());
    ListHead head = ListHead.parse(store.run(_ -> store.readProven(ListHead.ENTRY)));
    Set<String> ids = new HashSet<>(head.list().brokers().keySet());
    for (int page = 0; page < head.stamps().size(); page++) {
      ids.addAll(
          ListPage.parse(page, store.read(ListPage.entryOf(page)).fields()).brokers().keySet());
    }
    return ids.size();
  }

  @Override
  public boolean isInStore() {
    return true;
  }

  @Override
  public boolean tellOfUpgrade(Messages messages) {
    boolean hasUpgraded = upgrade.takeHasUpgraded();
    if (hasUpgraded) {
      messages.inform(
          "the list of brokers was upgraded from format 1 to 2. When all bridges are upgraded too,"
              + " say so with `beacon store confirm`. Until then, `beacon revoke` exits with 1");
    }
    return hasUpgraded;
  }

  /// Records the operator's confirmation that each bridge from before an import or a [StoreUpgrade]
  /// has stopped, or reports to the store.
  ///
  /// @return host and process of those that do
  public List<String> forgetEarlierBridges() throws IOException {
    bridges.forgetEarlier();
    return bridges.read().stream().map(Bridge::name).toList();
  }

  @Override
  public void register(String hostAndProcess, BooleanSupplier apply) {
    bridges.join(hostAndProcess, apply);
    isJoining = true;
  }

  @Override
  public void unregister() throws IOException {
    bridges.leave();
  }

  /// Also writes which brokers were seen, and the report of a bridge that has called [#register].
  @Override
  public Collection<InvitedBroker> refresh() throws IOException {
    boolean wasInForce = bridges.isInForce();
    refreshOnce();
    if (!wasInForce && bridges.isInForce()) { // the read before the report has not counted
      refreshOnce();
    }
    return list.known.all();
  }

  @Override
  protected synchronized void onRead(long begunNs) {
    if (bridges.isInForce()) {
      super.onRead(begunNs);
      isJoining = false;
    }
  }

  private void refreshOnce() throws IOException {
    long begunNs = clock.nanoTime();
    StoredList.Head head = list.read();
    try {
      list.mendStamps(); // first, or the report could confirm a revocation that is missing here
      onRead(begunNs);
      bridges.report(head, () -> list.changeHead(ListHead::marked));
    } finally { // a policy without the register must not keep revocations from being written back
      keepUp(begunNs);
    }
  }

  private void keepUp(long begunNs) throws IOException {
    if (list.head().lacksRevocations()) {
      list.changeHead(head -> head);
    }
    list.moveToPages(broker -> broker.denied() == null); // an upgrade leaves some in the head
    for (int left = ListPage.COUNT; left > 0; left--) {
      int page = (upkeepPage + 1) % ListPage.COUNT;
      upkeepPage = page;
      seen.writeToPage(page, clock.instant());
      if (list.lacksRevocations(page) || list.mayLackRenewal(page) || list.isRereadDue(page)) {
        list.changePage(page, brokers -> brokers);
      }
      if (clock.nanoTime() - begunNs > UPKEEP_NS) {
        return;
      }
    }
  }

  @Override
  public Duration maxAge() {
    return maxAge;
  }

  @Override
  public boolean isTooOld() {
    return list.hasLaterFormat() || isJoining || isOverMaxAge();
  }

  @Override
  protected boolean isRefusal(IOException failure) {
    return !(failure instanceof StoreOutageException);
  }

  @Override
  public long withdrawals() {
    return list.known.withdrawals();
  }

  // ---- reading

  @Override
  public String readText(String name) {
    return list.head().list().text(name);
  }

  @Override
  public List<InvitedBroker> all() {
    return list.known.all().stream().sorted(Comparator.comparing(InvitedBroker::name)).toList();
  }

  /// Reads the list again for an unknown broker, which may have been invited since the last read.
  @Override
  public @Nullable InvitedBroker find(String id) throws IOException {
    if (ID.matcher(id).matches() && !list.known.wasKnown(id)) {
      long askedNs = clock.nanoTime();
      clock.pause(Duration.ofNanos(lookupNs + LOOKUP_INTERVAL_NS - askedNs));
      store.run(
          _ -> {
            if (!list.known.wasKnown(id) && !list.wasReadSince(askedNs)) {
              lookupNs = clock.nanoTime();
              list.read();
            }
            return id;
          });
    }
    InvitedBroker broker = list.known.find(id);
    if (broker != null) {
      list.onAsked(broker);
    }
    return broker;
  }

  // ---- changing

  @Override
  protected void changeText(String name, UnaryOperator<String> change) throws IOException {
    list.changeHead(
        head -> head.with(head.list().withText(name, change.apply(head.list().text(name)))));
  }

  /// Changes each record where it is. A copy in the head, as for a revocation, would hide a renewal
  /// that a bridge writes to the page at the same time.
  @Override
  protected void changeNamed(Set<String> names, UnaryOperator<InvitedBroker> change)
      throws IOException {
    StoredList.Change<BrokerList> edit =
        before -> {
          BrokerList after =
              before.map(broker -> names.contains(broker.name()) ? change.apply(broker) : broker);
          return after.bytes() > before.bytes() ? after.withinLimit(clock.instant()) : after;
        };
    list.changeHead(before -> before.with(edit.apply(before.list())));
    for (int page : names.stream().map(ListPage::of).distinct().sorted().toList()) {
      list.changePage(page, edit);
    }

    revokedVersion = list.changeHead(ListHead::withRevocation).entry().version();
    revokedNs = clock.nanoTime();
  }

  @Override
  public void add(List<InvitedBroker> brokers, Consumer<InvitedBroker> onAdded) throws IOException {
    Instant now = clock.instant();
    list.changeHead(head -> head); // a revocation may have come since the last read
    // Only the page decides whether a name is free.
    Set<String> names = brokers.stream().map(InvitedBroker::name).collect(Collectors.toSet());
    list.moveToPages(broker -> names.contains(broker.name()));
    Map<Integer, List<InvitedBroker>> byPage =
        brokers.stream()
            .collect(Collectors.groupingBy(ListPage::of, TreeMap::new, Collectors.toList()));
    for (Map.Entry<Integer, List<InvitedBroker>> part : byPage.entrySet()) {
      list.changePage(
          part.getKey(),
          before -> before.withNew(part.getValue(), now).withinLimit(now),
          page ->
              part.getValue().stream()
                  .filter(broker -> page.brokers().containsKey(broker.id()))
                  .forEach(onAdded));
    }
  }

  @Override
  public @Nullable InvitedBroker change(String id, UnaryOperator<InvitedBroker> change)
      throws IOException {
    return changes.apply(id, change);
  }

  @Override
  public void recordSeen(String id, Instant minute) {
    InvitedBroker broker = list.known.find(id);
    if (broker != null) {
      seen.add(broker, minute);
    }
  }

  // ---- revoking

  /// Revokes with one write of the head, where bridges find it with their next request.
  @Override
  public boolean revoke(String name) throws IOException {
    AtomicBoolean isFound = new AtomicBoolean();
    int number = ListPage.of(name);
    AtomicReference<@Nullable BrokerList> lastPage = new AtomicReference<>();
    StoredList.Head after =
        list.changeHead(
            head -> {
              // Each request here lets other writers come first, so a repetition saves them.
              BrokerList page = lastPage.get();
              if (page == null || !head.describes(number, ListPage.digestOf(page))) {
                // A mere read could return a page without the latest broker.
                page = list.changePage(number, same -> same);
                lastPage.set(page);
              }
              List<InvitedBroker> named = new ArrayList<>(page.named(name));
              named.addAll(head.list().named(name)); // last, because these count
              isFound.set(!named.isEmpty());
              BrokerList revoked =
                  head.list()
                      .edit(
                          brokers ->
                              named.forEach(
                                  each ->
                                      brokers.put(each.id(), each.withDenied(DenyReason.REVOKED))));
              return isFound.get() ? head.with(revoked).withRevocation() : head;
            });

    revokedVersion = after.entry().version();
    revokedNs = clock.nanoTime();
    return isFound.get();
  }

  @Override
  public boolean awaitRevocation(String name, Duration atMost, Messages messages) {
    messages.inform("broker %s is revoked in the store".formatted(name));
    boolean isDone =
        new ConfirmationWait(clock, Subject.REVOCATION, messages)
            .await(this::readConfirmations, atMost);
    try {
      fileRevocations();
    } catch (IOException e) {
      messages.warn(
          "cannot move the revocation to its page: %s. It holds all the same, and the next one moves it"
              .formatted(IoProblems.text(e)));
    }
    return isDone;
  }

  @Override
  public boolean awaitChange(Duration atMost, Messages messages) {
    return new ConfirmationWait(clock, Subject.CHANGE, messages)
        .await(this::readConfirmations, atMost);
  }

  /// Reads which bridges have confirmed the last [#revoke] or [#changeServices] of this object.
  StoreAnswers readConfirmations() throws IOException {
    // The times first: a bridge that has ended can report again, but then reads the revocation.
    Instant now = clock.instant();
    Duration waited = Duration.ofNanos(clock.nanoTime() - revokedNs);
    StoreAnswers seen = StoreAnswers.of(bridges.read(), revokedVersion, now, waited);
    return seen.isComplete()
        ? StoreAnswers.of(bridges.readLatest(), revokedVersion, now, waited)
        : seen;
  }

  /// Moves revoked brokers to their pages, so that the head stays small.
  void fileRevocations() throws IOException {
    list.moveToPages(broker -> broker.denied() != null);
  }
}
