package org.beaconrelay.endpoint.enrol;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import org.beaconrelay.endpoint.net.Waits;
import org.beaconrelay.endpoint.pki.PkiException;
import org.beaconrelay.endpoint.tunnel.DenyReason;
import org.jspecify.annotations.Nullable;

/// The identity of a bridge in a secret store: see [StoreSetup].
///
/// It decides from the list of brokers that it has read last, so a store that is sealed or gone
/// ends no connection, unless that list has a maximum age. Each change reads the list again, and is
/// written only if nobody else came first.
///
/// **Thread:** any; blocks, but not to look up a broker that it has known before.
public final class StoredIdentity extends BridgeIdentity {
  /// The [#REFRESH_INTERVAL], a second for the read, and one until the bridge checks its tunnels.
  public static final Duration REVOCATION_TIME = Duration.ofSeconds(6);

  /// The store audits each request, so a broker that was seen is not written more often.
  private static final Duration SEEN_INTERVAL = Duration.ofHours(1);

  /// Limits the reads that unknown brokers can cause.
  private static final long LOOKUP_INTERVAL_NS = 250_000_000;

  private static final Duration CHANGE_TIMEOUT = Duration.ofSeconds(20);
  private static final int MAX_PAUSE_MS = 500;

  private interface Change {
    BrokerList apply(BrokerList list) throws IOException;
  }

  private record Version(BrokerList list, long number) {}

  private final VersionedEntries store;
  private final Duration maxAge;
  private final RecordChanges changes;

  /// Held for each request, so that an old answer never replaces a newer one.
  private final ReentrantLock turn = new ReentrantLock(true);

  private final Map<String, Instant> unwrittenSeen = new ConcurrentHashMap<>();
  private final Set<String> knownIds = ConcurrentHashMap.newKeySet();
  private final AtomicLong withdrawals = new AtomicLong();
  private volatile BrokerList current;

  private volatile long lookupNs = System.nanoTime() - LOOKUP_INTERVAL_NS;

  private StoredIdentity(VersionedEntries store, InstantSource clock, Duration maxAge)
      throws IOException, PkiException {
    super(StoreSetup.readKey(store), clock);
    this.store = store;
    this.current = new BrokerList(infoHash(), "", Map.of());
    this.maxAge = maxAge;
    this.changes = new RecordChanges(change -> update(change::apply), clock);
  }

  /// Reads the identity. It never creates one: a wrong mount looks like an empty store.
  public static StoredIdentity open(VersionedEntries store, InstantSource clock)
      throws IOException {
    return open(store, clock, Duration.ZERO);
  }

  /// @param maxAge see [#isTooOld]; zero for no limit
  public static StoredIdentity open(VersionedEntries store, InstantSource clock, Duration maxAge)
      throws IOException {
    try {
      StoredIdentity identity = new StoredIdentity(store, clock, maxAge);
      identity.refresh();
      return identity;
    } catch (PkiException e) {
      throw new IOException("the entry `key` " + e.problem(), e);
    }
  }

  /// Reads the list as a bridge does, but not the key, and writes nothing.
  ///
  /// @return the number of brokers in it
  public static int countBrokers(VersionedEntries store) throws IOException {
    return readFrom(store).list().brokers().size();
  }

  /// Also writes which brokers were seen.
  @Override
  public Collection<InvitedBroker> refresh() throws IOException {
    Map<String, Instant> seen = Map.copyOf(unwrittenSeen);
    update(
        list ->
            list.map(
                broker -> {
                  Instant minute = seen.get(broker.id());
                  return minute != null && isSeenDue(broker, minute)
                      ? broker.withSeen(minute)
                      : broker;
                }));
    seen.forEach(unwrittenSeen::remove);
    return current.brokers().values();
  }

  @Override
  public boolean isTooOld() {
    return maxAge.isPositive() && age().compareTo(maxAge) > 0;
  }

  @Override
  public Duration revocationTime() {
    return REVOCATION_TIME;
  }

  @Override
  long withdrawals() {
    return withdrawals.get();
  }

  // ---- reading

  @Override
  String readRelay() {
    return current.relay();
  }

  @Override
  public List<InvitedBroker> all() {
    return current.brokers().values().stream()
        .sorted(Comparator.comparing(InvitedBroker::name))
        .toList();
  }

  /// A broker that is unknown may have been invited since the last read.
  @Override
  @Nullable InvitedBroker find(String id) throws IOException {
    if (ID.matcher(id).matches() && !knownIds.contains(id)) {
      long askedNs = System.nanoTime();
      pause(Duration.ofNanos(lookupNs + LOOKUP_INTERVAL_NS - askedNs));
      takeTurn();
      try {
        if (age().toNanos() > System.nanoTime() - askedNs) {
          lookupNs = System.nanoTime();
          read();
        }
      } finally {
        turn.unlock();
      }
    }
    return current.brokers().get(id);
  }

  /// @return what the store has, which can lack revocations of [#current]
  private Version read() throws IOException {
    long begunNs = System.nanoTime();
    Version version = readFrom(store);
    if (!version.list().infoHash().equals(infoHash())) {
      throw new IOException("the entry `brokers` belongs to another bridge CA");
    }
    use(version.list());
    onRead(begunNs);
    return version;
  }

  private static Version readFrom(VersionedEntries store) throws IOException {
    VersionedEntries.Entry entry = store.read(StoreSetup.BROKERS);
    if (entry == null) {
      throw new IOException(
          "the entry `brokers` is missing. Restore it if it was deleted, or repeat the `beacon"
              + " store` command that has failed");
    }
    return new Version(BrokerList.parse(entry.fields()), entry.version());
  }

  private void use(BrokerList list) {
    list.brokers().values().forEach(revocations::remember);
    BrokerList before = current;
    current = list.map(revocations::applyTo);
    if (before.brokers().values().stream().anyMatch(this::hasLostAccess)) {
      withdrawals.incrementAndGet();
    }
    knownIds.addAll(current.brokers().keySet());
  }

  private boolean hasLostAccess(InvitedBroker before) {
    InvitedBroker now = current.brokers().get(before.id());
    return before.denied() == null && (now == null || now.denied() != null);
  }

  // ---- changing

  @Override
  void writeRelay(String text, Predicate<String> replaces) throws IOException {
    update(list -> replaces.test(list.relay()) ? list.withRelay(text) : list);
  }

  @Override
  boolean add(InvitedBroker broker) throws IOException {
    Instant now = clock.instant();
    return update(
            list -> {
              BrokerList others =
                  list.without(other -> other.name().equals(broker.name()) && !other.isActive(now));
              return others.has(broker.name())
                  ? list
                  : others.with(broker.after(list.brokers().values())).withinLimit(now);
            })
        .brokers()
        .containsKey(broker.id());
  }

  @Override
  @Nullable InvitedBroker change(String id, UnaryOperator<InvitedBroker> change)
      throws IOException {
    return changes.apply(id, change).brokers().get(id);
  }

  @Override
  void recordSeen(String id, Instant minute) {
    InvitedBroker broker = current.brokers().get(id);
    if (broker != null && isSeenDue(broker, minute)) {
      unwrittenSeen.put(id, minute);
    }
  }

  private static boolean isSeenDue(InvitedBroker broker, Instant minute) {
    return broker.seen() == null || !minute.isBefore(broker.seen().plus(SEEN_INTERVAL));
  }

  @Override
  public boolean revoke(String name) throws IOException {
    return update(
            list ->
                list.map(
                    broker ->
                        broker.name().equals(name)
                            ? broker.withDenied(DenyReason.REVOKED)
                            : broker))
        .has(name);
  }

  /// Reads, changes and writes, until nobody else has come between. A write without an answer may
  /// have happened, so that is tried once more too.
  ///
  /// @return the list that the store has then
  private BrokerList update(Change change) throws IOException {
    long endNs = System.nanoTime() + CHANGE_TIMEOUT.toNanos();
    boolean hasFailed = false;
    for (int pauseMs = 10; ; pauseMs = Math.min(2 * pauseMs, MAX_PAUSE_MS)) {
      takeTurn();
      try {
        Version before = read();
        BrokerList after = change.apply(current);
        try {
          if (after.equals(before.list()) || write(after, before.number())) {
            return after;
          }
        } catch (IOException e) {
          if (hasFailed) {
            throw e;
          }
          hasFailed = true;
        }
      } finally {
        turn.unlock();
      }
      if (System.nanoTime() - endNs > 0) {
        throw new IOException("others keep changing the list of brokers. Try again");
      }
      pause(Duration.ofMillis(ThreadLocalRandom.current().nextInt(pauseMs)));
    }
  }

  private boolean write(BrokerList list, long replaced) throws IOException {
    boolean isWritten = store.write(StoreSetup.BROKERS, list.toFields(), replaced);
    if (isWritten) {
      use(list);
    }
    return isWritten;
  }

  private void takeTurn() throws IOException {
    try {
      if (!turn.tryLock(CHANGE_TIMEOUT.toNanos(), TimeUnit.NANOSECONDS)) {
        throw new IOException("the store answers too slowly");
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException();
    }
  }

  private static void pause(Duration time) throws InterruptedIOException {
    if (time.isPositive() && !Waits.sleep(time)) {
      throw new InterruptedIOException();
    }
  }
}
