package org.beaconrelay.machines.broker;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import org.beaconrelay.machines.Alarm;
import org.beaconrelay.machines.Events;
import org.beaconrelay.machines.Timeouts;
import org.beaconrelay.protocol.BridgeTag;

/// The table of the bridge processes that a broker knows, from its tunnels or from a relay's list.
/// The key is the *tag*, a random number that each bridge process announces.
///
/// **Thread:** the loop of the plan.
public final class KnownBridges {
  /// A broker uses at most this many bridges. Each costs up to two tunnels for each active event
  /// loop, and fewer would spread one broker's load over fewer hosts.
  public static final int MAX_USED = 8;

  /// Bounds what the lists of relays can add to the table. It has room for two full lists.
  private static final int MAX_KNOWN = 64;

  /// The state of one known bridge.
  private static final class Row {
    boolean isConnected;
    boolean stops;
    long forgetMs = Alarm.NEVER;
    long backoffUntilMs = Alarm.LONG_AGO;
  }

  private final Events events;
  private final RandomGenerator random;
  private final LongSupplier spreadMs;
  private final Map<Integer, Row> rows = new LinkedHashMap<>();

  /// @param spreadMs see [DialJitter#spreadMs]
  KnownBridges(Events events, RandomGenerator random, LongSupplier spreadMs) {
    this.spreadMs = spreadMs;
    this.events = events;
    this.random = random;
  }

  /// The name of a bridge in the debug log, with its tag as `beacon status` shows it.
  static String nameOf(int tag) {
    return "bridge " + BridgeTag.format(tag);
  }

  static String namesOf(List<Integer> tags) {
    return tags.isEmpty()
        ? "no bridge"
        : tags.stream().map(KnownBridges::nameOf).collect(Collectors.joining(", "));
  }

  Set<Integer> all() {
    return rows.keySet();
  }

  /// The bridges to which a broker with callers keeps tunnels.
  List<Integer> wanted(long nowMs) {
    return rows.entrySet().stream()
        .filter(row -> !row.getValue().stops && nowMs >= row.getValue().backoffUntilMs)
        .sorted(Comparator.comparing(row -> !row.getValue().isConnected))
        .limit(MAX_USED)
        .map(Map.Entry::getKey)
        .toList();
  }

  /// @return whether one of them is new
  boolean onListed(List<Integer> tags, long nowMs) {
    int before = rows.size();
    List<Integer> shuffled = new ArrayList<>(tags);
    Collections.shuffle(shuffled, random); // so that brokers choose different ones of too many
    for (int tag : shuffled) {
      if (rows.size() < MAX_KNOWN || rows.containsKey(tag)) {
        row(tag).forgetMs = nowMs + goneMs();
      }
    }
    return rows.size() > before;
  }

  void onStop(int tag) {
    row(tag).stops = true;
  }

  /// Does not ask for a bridge for a while.
  void backOff(int tag, long nowMs, String why) {
    Row row = row(tag);
    row.backoffUntilMs = nowMs + Timeouts.BRIDGE_BACKOFF_MS;
    row.forgetMs = row.backoffUntilMs;
    events.onDecision(
        () ->
            "avoids %s for %d s: %s"
                .formatted(nameOf(tag), Timeouts.BRIDGE_BACKOFF_MS / 1_000, why));
  }

  /// The broker has another certificate, which no bridge has denied yet.
  void endAllBackoffs() {
    rows.values().forEach(row -> row.backoffUntilMs = Alarm.LONG_AGO);
  }

  /// A bridge has accepted the broker.
  void endBackoff(int tag) {
    row(tag).backoffUntilMs = Alarm.LONG_AGO;
  }

  private long goneMs() {
    return spreadMs.getAsLong() + Timeouts.BRIDGE_GONE_MS;
  }

  private Row row(int tag) {
    if (!rows.containsKey(tag)) {
      events.onDecision(() -> "has found " + nameOf(tag));
    }
    return rows.computeIfAbsent(tag, _ -> new Row());
  }

  /// Forgets the bridges that are gone. While none is connected, it keeps them: the network has
  /// more likely failed than all bridges.
  ///
  /// @param connected the bridges to which there is a tunnel
  /// @return when to call this method again
  long reconcile(Set<Integer> connected, long nowMs) {
    connected.stream().sorted().forEach(this::row);
    long nextMs = Alarm.NEVER;
    for (Map.Entry<Integer, Row> entry : List.copyOf(rows.entrySet())) {
      Row row = entry.getValue();
      row.isConnected = connected.contains(entry.getKey());
      if (row.isConnected) {
        row.forgetMs = Alarm.NEVER;
      } else if (row.forgetMs == Alarm.NEVER
          && (!connected.isEmpty() || row.stops || rows.size() > MAX_USED)) {
        row.forgetMs = nowMs + goneMs();
      }
      if (nowMs >= Math.max(row.forgetMs, row.backoffUntilMs)) {
        rows.remove(entry.getKey());
        events.onDecision(
            () -> "forgets %s: there is no tunnel to it".formatted(nameOf(entry.getKey())));
      } else {
        nextMs = Math.min(nextMs, nowMs < row.backoffUntilMs ? row.backoffUntilMs : row.forgetMs);
      }
    }
    return nextMs;
  }
}
