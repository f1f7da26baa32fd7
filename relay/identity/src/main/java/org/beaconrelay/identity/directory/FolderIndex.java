package org.beaconrelay.identity.directory;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import org.beaconrelay.base.files.SecretFile;
import org.beaconrelay.identity.InvitedBroker;
import org.beaconrelay.identity.Revocations;
import org.jspecify.annotations.Nullable;

/// The records in the directory of brokers. It reads only the files that have changed, and notices
/// when a broker loses its access, or gets other services. The files themselves are the signal,
/// because a restore writes nothing else.
///
/// **Thread:** any; blocks.
final class FolderIndex {
  interface Reader {
    /// @return the record in the file; null if it has none
    @Nullable InvitedBroker read(String id) throws IOException;
  }

  /// @param brokers with all revocations that this process knows
  /// @param undone the ids of those whose file lacks their revocation, or their latest services
  record Listing(List<InvitedBroker> brokers, List<String> undone) {}

  private record Saved(Object stamp, InvitedBroker broker) {}

  private record Access(String id, Set<String> services) {
    Access(InvitedBroker broker) {
      this(broker.id(), broker.services());
    }
  }

  /// A detector for files that were created, replaced or deleted. Each regular caller has its own.
  private final class DirectoryWatch {
    private @Nullable Object lastStamp;

    /// Whether the last look found a change. Then the next one scans too, because a second change
    /// in the same tick of the clock leaves the stamp as it is.
    private boolean wasChanged;

    /// @return whether it has scanned
    boolean scanIfChanged() throws IOException {
      Object stamp = SecretFile.stampOf(directory);
      boolean isChanged = !stamp.equals(lastStamp);
      boolean isDue = isChanged || wasChanged || hasNewlyAllowed;
      if (isDue) {
        Listing _ = scan();
      }
      lastStamp = stamp;
      wasChanged = isChanged;
      return isDue;
    }
  }

  /// How many files of unconnected brokers one [#refresh] checks.
  static final int SAMPLE_SIZE = 64;

  /// The same for those with a revocation or a change, which an old copy of the file would undo.
  static final int WITHDRAWN_SAMPLE_SIZE = 500;

  /// For how many refreshes a broker counts as connected after [#find]: two minutes. A bridge looks
  /// up each connected broker once a minute.
  static final int REFRESHES_IN_USE = 30;

  private final Path directory;
  private final Reader reader;
  private final Revocations revocations;

  /// The access that brokers were found to have, and that has not changed since.
  private final Set<Access> allowed = ConcurrentHashMap.newKeySet();

  /// Replaced as a whole, so that [#find] does not wait for a scan.
  private volatile Map<String, Saved> files = Map.of();

  /// The brokers that [#find] has found lately, each with the value of [#refreshes] then.
  private final Map<String, Long> inUse = new ConcurrentHashMap<>();

  private final DirectoryWatch forWithdrawals = new DirectoryWatch();
  private final DirectoryWatch forRefresh = new DirectoryWatch();

  /// The ids of [#files], in the order in which they get into the sample.
  private final Queue<String> turns = new ArrayDeque<>();

  private final Queue<String> turnsOfWithdrawn = new ArrayDeque<>();

  /// The ids of the records that the last scan could not read.
  private final Set<String> unread = new HashSet<>();

  private Listing listing = new Listing(List.of(), List.of());
  private long withdrawals;
  private volatile long refreshes;
  private volatile boolean hasNewlyAllowed;

  FolderIndex(Path directory, Reader reader, Revocations revocations) {
    this.directory = directory;
    this.reader = reader;
    this.revocations = revocations;
  }

  /// The record of a broker as it is now, with all revocations that this process knows. It reads
  /// the file only if that has changed since the last scan.
  @Nullable InvitedBroker find(String id) throws IOException {
    Saved known = files.get(id);
    InvitedBroker saved = known != null && isUnchanged(known) ? known.broker() : reader.read(id);
    if (saved == null) {
      return null;
    }
    inUse.put(id, refreshes);
    InvitedBroker broker = revocations.applyTo(saved);
    // The broker may be admitted by this record, and its file can be gone before the next scan.
    if (broker.denied() == null && allowed.add(new Access(broker))) {
      hasNewlyAllowed = true;
    }
    return broker;
  }

  private boolean isUnchanged(Saved known) {
    try {
      return known.stamp().equals(SecretFile.stampOfFile(directory.resolve(known.broker().id())));
    } catch (IOException _) {
      return false; // the reader finds out why
    }
  }

  /// See `BridgeIdentity.withdrawals`. While nothing changes, it looks only at the directory.
  synchronized long withdrawals() throws IOException {
    boolean _ = forWithdrawals.scanIfChanged();
    return withdrawals;
  }

  /// Also finds files that were overwritten in place, which leaves their directory as it is. It
  /// looks at those of connected brokers, and at a sample of the others. A restore writes them all.
  synchronized Listing refresh() throws IOException {
    long count = refreshes + 1;
    refreshes = count;
    inUse.values().removeIf(then -> count - then > REFRESHES_IN_USE);
    return forRefresh.scanIfChanged() || isSampleUnchanged() ? listing : scan();
  }

  private boolean isSampleUnchanged() throws IOException {
    Set<String> ids = new HashSet<>(inUse.keySet());
    takeNext(turns, SAMPLE_SIZE, ids);
    takeNext(turnsOfWithdrawn, WITHDRAWN_SAMPLE_SIZE, ids);
    Map<String, Object> stamps = SecretFile.stampsIn(directory, ids);
    for (String id : ids) {
      Saved known = files.get(id);
      if (known != null && !known.stamp().equals(stamps.get(id))) {
        return false;
      }
    }
    return List.copyOf(unread).stream().allMatch(id -> read(id, "") == null);
  }

  private static void takeNext(Queue<String> queue, int count, Set<String> sample) {
    for (int i = 0; i < Math.min(count, queue.size()); i++) {
      sample.add(queue.element());
      queue.add(queue.remove());
    }
  }

  private Listing scan() throws IOException {
    Map<String, Object> stamps = SecretFile.stampsIn(directory);
    unread.clear();
    Map<String, Saved> next = new HashMap<>();
    stamps.forEach(
        (id, stamp) -> {
          Saved known = files.get(id);
          Saved saved = known != null && known.stamp().equals(stamp) ? known : read(id, stamp);
          if (saved != null) {
            next.put(id, saved);
          }
        });
    if (!next.equals(files) || hasNewlyAllowed) {
      hasNewlyAllowed = false;
      files = next;
      list();
    }
    return listing;
  }

  private @Nullable Saved read(String id, Object stamp) {
    try {
      InvitedBroker broker = reader.read(id);
      return broker == null ? null : new Saved(stamp, broker);
    } catch (IOException _) {
      unread.add(id);
      return null; // this concerns one broker, and its own check reports the reason
    }
  }

  private void list() {
    List<InvitedBroker> brokers = new ArrayList<>();
    List<String> undone = new ArrayList<>();
    for (Saved saved : files.values()) {
      brokers.add(revocations.applyTo(saved.broker()));
      if (!brokers.getLast().equals(saved.broker())) {
        undone.add(saved.broker().id());
      }
    }
    listing = new Listing(List.copyOf(brokers), List.copyOf(undone));
    turns.clear();
    turnsOfWithdrawn.clear();
    for (InvitedBroker broker : brokers) {
      boolean isWithdrawn = broker.denied() != null || broker.serviceList().changedMs() > 0;
      (isWithdrawn ? turnsOfWithdrawn : turns).add(broker.id());
    }
    Set<Access> stillAllowed =
        brokers.stream()
            .filter(broker -> broker.denied() == null)
            .map(Access::new)
            .collect(Collectors.toSet());
    withdrawals += allowed.retainAll(stillAllowed) ? 1 : 0;
    allowed.addAll(stillAllowed);
  }
}
