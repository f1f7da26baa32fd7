package org.beaconrelay.identity.simulation;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.beaconrelay.identity.RefusedException;
import org.beaconrelay.identity.list.StoreOutageException;
import org.beaconrelay.identity.list.VersionedEntries;
import org.beaconrelay.identity.list.VersionedEntries.Entry;
import org.jspecify.annotations.Nullable;

/// The cluster of a secret store. It keeps each of its states, so that a node can be at an earlier
/// one.
final class SimStore {
  private static final int KEPT_VERSIONS = 10;

  /// The node that a process reaches.
  enum Node {
    ACTIVE,
    /// Answers reads from its copy, which lags.
    STANDBY,
    /// The active node vouches for the head, and a standby answers the other reads.
    CHANGING,
    /// A standby that answers from its copy for ever, and cannot write.
    CUT_OFF,
    /// A policy without pages and register.
    ONE_ENTRY_POLICY,
    /// A policy without the right `create`.
    LEAST_POLICY,
    /// Refuses the token.
    REFUSING,
    DOWN
  }

  /// The faults that can happen before and after a request.
  interface Faults {
    boolean happens(int oneIn);

    void letOthersRun();

    void note(String event);
  }

  record Versions(Entry latest, @Nullable Versions earlier) {}

  private final List<Map<String, Versions>> states = new ArrayList<>();
  private final Faults faults;

  /// The position of the last restore. Only a node that is cut off can be before it.
  private int restoredAt;

  SimStore(Map<String, Versions> first, Faults faults) {
    states.add(first);
    this.faults = faults;
  }

  Map<String, Versions> snapshot() {
    return states.getLast();
  }

  boolean hasFormat1() {
    Versions head = snapshot().get("brokers");
    return head != null && !head.latest().fields().containsKey("format");
  }

  void restore(Map<String, Versions> snapshot) {
    restoredAt = states.size();
    states.add(snapshot);
  }

  /// The client of one process.
  final class Client implements VersionedEntries {
    final String name;
    boolean isKilled;
    private Node node = Node.ACTIVE;
    private int copyAt;
    private int wroteAt;

    Client(String name) {
      this.name = name;
    }

    void reach(Node next, int missingWrites) {
      node = next;
      copyAt = Math.max(Math.max(wroteAt, restoredAt), states.size() - 1 - missingWrites);
      faults.note(name + " reaches " + next);
    }

    private boolean isActive() {
      return node == Node.ACTIVE || node == Node.ONE_ENTRY_POLICY || node == Node.LEAST_POLICY;
    }

    private void begin(String entry) throws IOException {
      if (isKilled || node == Node.DOWN) {
        throw new StoreOutageException("no answer", null);
      }
      if (node == Node.REFUSING
          || (node == Node.ONE_ENTRY_POLICY && entry.matches("bridges|pages/.*"))) {
        throw new RefusedException("403");
      }
      if (isActive() || (node != Node.CUT_OFF && copyAt < restoredAt)) {
        copyAt = states.size() - 1;
      }
    }

    private void mayBeKilled() throws IOException {
      if (faults.happens(60)) {
        isKilled = true;
        faults.note(name + " is killed");
        throw new IOException("killed");
      }
    }

    private @Nullable Entry find(String entry, int position) {
      Versions found = states.get(position).get(entry);
      return found == null ? null : found.latest();
    }

    /// Most pages stay empty. Faults there would end nearly each start and upgrade in the same way.
    private static boolean isDull(String entry, long version) {
      return entry.startsWith("pages/") && version <= 1;
    }

    @Override
    public @Nullable Entry read(String entry) throws IOException {
      boolean isDull = isDull(entry, versionOf(entry));
      if (!isDull) {
        faults.letOthersRun();
      }
      begin(entry);
      Entry found = find(entry, copyAt);
      if (!isDull && found != null) {
        faults.note(name + " reads " + entry + " " + found.version());
      }
      return found;
    }

    @Override
    public Copy readLatest(String entry) throws IOException {
      Entry copy = read(entry);
      return node == Node.CHANGING
          ? new Copy(find(entry, states.size() - 1), true)
          : new Copy(copy, isActive());
    }

    @Override
    public @Nullable Entry read(String entry, long version) throws IOException {
      begin(entry);
      Versions each = states.get(copyAt).get(entry);
      for (int left = KEPT_VERSIONS; each != null && left > 0; left--) {
        if (each.latest().version() == version) {
          return each.latest();
        }
        each = each.earlier();
      }
      return null;
    }

    private long versionOf(String entry) {
      Entry latest = find(entry, states.size() - 1);
      return latest == null ? 0 : latest.version();
    }

    @Override
    public boolean write(String entry, Map<String, String> fields, long version)
        throws IOException {
      boolean hasFaults = !isDull(entry, version + 1) || faults.happens(8);
      if (hasFaults) {
        faults.letOthersRun();
        mayBeKilled();
      }
      begin(entry);
      if (node == Node.CUT_OFF) {
        throw new StoreOutageException("no active node", null);
      }
      if (node == Node.LEAST_POLICY && versionOf(entry) == 0) {
        throw new RefusedException("403");
      }
      if (version != versionOf(entry)) {
        copyAt = Math.min(copyAt + 3, states.size() - 1); // a standby catches up meanwhile
        return false;
      }
      Map<String, Versions> next = new HashMap<>(snapshot());
      next.put(entry, new Versions(new Entry(Map.copyOf(fields), version + 1), next.get(entry)));
      states.add(next);
      if (hasFaults) {
        faults.note(name + " writes " + entry + " " + (version + 1));
        mayBeKilled();
        if (faults.happens(25)) {
          throw new StoreOutageException("the answer is lost", null);
        }
      }
      wroteAt = states.size() - 1;
      copyAt = wroteAt;
      return true;
    }
  }
}
