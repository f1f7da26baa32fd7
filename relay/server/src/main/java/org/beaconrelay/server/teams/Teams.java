package org.beaconrelay.server.teams;

import static java.util.Objects.requireNonNull;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.stream.Stream;
import org.beaconrelay.protocol.InfoHash;
import org.beaconrelay.server.rates.Shares;
import org.beaconrelay.server.settings.LimitSettings;
import org.beaconrelay.server.settings.TeamSettings;
import org.jspecify.annotations.Nullable;

/// The teams of a relay, and the byte rates that they share.
///
/// A bridge CA without fields in the list is a team only while there is a total rate to share, and
/// only while it has a pair, or has just had one ([RecentTeams]).
///
/// **Thread:** any. Shards never take the lock of this object, so a long list delays none of them.
public final class Teams {
  private final boolean isLogged;
  private final ByteAccount unnamed = new ByteAccount();

  /// Stands for all bridge CAs that nothing tells apart.
  private final Team nobody = new Team(unnamed);

  private final Map<InfoHash, Team> unlisted = new ConcurrentHashMap<>();

  private final Map<InfoHash, Team> listed = new ConcurrentHashMap<>();
  private final Map<String, Team> named = new ConcurrentSkipListMap<>();

  private Map<InfoHash, TeamSettings> list = Map.of();
  private volatile @Nullable Shares total;
  private volatile long pairBytesPerSecond;

  /// The teams whose names have left the list, until no pair counts for them any more.
  private final List<Map.Entry<String, Team>> leaving = new ArrayList<>();

  /// The bytes that such teams had delivered, until the log takes them.
  private Map<String, Bytes> untaken = new HashMap<>();

  /// @param isLogged whether somebody will call [#takeDeliveredBytes]
  public Teams(boolean isLogged) {
    this.isLogged = isLogged;
  }

  // ---- changes. Afterwards, each link and pair has to ask for its team again.

  /// Applies the byte rates of the relay.
  public synchronized void useRates(LimitSettings limits, long nowNs) {
    total = Shares.of(total, null, limits.bytesPerSecond(), nowNs);
    pairBytesPerSecond = limits.bytesPerSecondPerPair();
  }

  /// Applies a list. Call [#forgetLeaving] when all pairs have asked again.
  ///
  /// It touches only the lines that differ. New tables for a long list would survive a garbage
  /// collection, which would stop all event loops for tens of milliseconds.
  ///
  /// @param next must not change afterwards
  public synchronized void useList(Map<InfoHash, TeamSettings> next) {
    next.forEach(
        (hash, settings) -> {
          if (!settings.equals(list.get(hash))) {
            put(hash, settings);
          }
        });
    list.forEach(
        (hash, settings) -> {
          if (!next.containsKey(hash)) {
            requireNonNull(listed.remove(hash)).remove(hash);
          }
          String name = settings.name();
          if (name != null && !settings.equals(next.get(hash))) {
            leaveIfEmpty(name);
          }
        });
    list = next;
  }

  private void put(InfoHash hash, TeamSettings settings) {
    Team before = listed.get(hash);
    Team team;
    if (settings.name() != null) {
      team = named.computeIfAbsent(settings.name(), _ -> new Team(new ByteAccount()));
    } else {
      team = before != null && before.account == unnamed ? before : new Team(unnamed);
    }
    team.add(hash, settings);
    listed.put(hash, team);
    if (before != null && before != team) {
      before.remove(hash);
    }
  }

  private void leaveIfEmpty(String name) {
    Team team = named.get(name);
    if (team != null && !team.isListed()) {
      named.remove(name);
      leaving.add(Map.entry(name, team));
    }
  }

  /// Forgets the teams whose names have left the list, but not the bytes that the log still lacks.
  public synchronized void forgetLeaving() {
    if (isLogged) {
      leaving.forEach(team -> collect(team.getKey(), team.getValue()));
    }
    leaving.clear();
  }

  // ---- for links and pairs

  /// The team of a bridge CA that has fields in the list, or null.
  public @Nullable Team listed(InfoHash infoHash) {
    return listed.get(infoHash);
  }

  /// Counts a pair for its team, until [#leave].
  public Team enter(InfoHash infoHash) {
    Team team = listed(infoHash);
    if (team != null) {
      team.addPairs(1);
      return team;
    }
    return total == null ? nobody : unlisted.compute(infoHash, (_, known) -> withPair(known));
  }

  private Team withPair(@Nullable Team known) {
    Team team = known == null ? new Team(unnamed) : known;
    team.addPairs(1);
    return team;
  }

  /// @param team from [#enter]
  public void leave(InfoHash infoHash, Team team) {
    if (team == nobody) {
      return;
    }
    if (unlisted.get(infoHash) == team) {
      unlisted.compute(infoHash, (_, _) -> team.addPairs(-1) == 0 ? null : team);
    } else {
      team.addPairs(-1);
    }
  }

  /// The shares that the pairs of a team divide, or null if they have no common limit.
  public @Nullable Shares sharesOf(Team team, long nowNs) {
    return team == nobody ? null : team.shares(() -> total, nowNs);
  }

  /// The limit of each pair in each direction; 0 = unlimited.
  public long pairBytesPerSecond() {
    return pairBytesPerSecond;
  }

  // ---- status and log

  /// The named teams, in the order of their names, read one at a time.
  public Stream<TeamStatus> eachStatus() {
    return named.entrySet().stream().map(team -> team.getValue().status(team.getKey()));
  }

  /// The number of teams that the relay knows only from their open pairs.
  int unlistedCount() {
    return unlisted.size();
  }

  /// The bytes since the last call.
  public synchronized DeliveredBytes takeDeliveredBytes() {
    named.forEach(this::collect);
    leaving.forEach(team -> collect(team.getKey(), team.getValue()));
    DeliveredBytes delivered = new DeliveredBytes(unnamed.take(), untaken);
    untaken = new HashMap<>();
    return delivered;
  }

  private void collect(String name, Team team) {
    Bytes bytes = team.account.take();
    if (!bytes.equals(Bytes.NONE)) {
      untaken.merge(name, bytes, Bytes::plus);
    }
  }
}
