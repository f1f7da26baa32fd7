package org.beaconrelay.endpoint.status;

import static java.util.Comparator.comparingLong;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.beaconrelay.base.text.JsonRecords;
import org.jspecify.annotations.Nullable;

/// The traffic of a bridge or broker since its start, by name. Open connections count.
///
/// The figures are read one after the other. So the sums of the two lists can differ by what has
/// moved meanwhile.
///
/// @param brokers in no order; empty at a broker
/// @param services in the order of the options
public record Traffic(List<BrokerRow> brokers, List<ServiceRow> services) {
  /// The name of the row for all brokers without a row of their own, and for refusals of services
  /// that the bridge does not have. No broker or service can have this name.
  public static final String OTHER = "(other)";

  /// At a broker: the service of the listeners that name none.
  public static final String DEFAULT_SERVICE = "(default)";

  /// In place of a time that there is no value for.
  public static final long NO_TIME = -1;

  /// Totals, which only grow.
  ///
  /// @param toServiceBytes the bytes that callers have sent
  /// @param fromServiceBytes the bytes that services have sent
  /// @param opened connections to a service; at a broker, callers, also those that it then refuses
  public record Counts(long toServiceBytes, long fromServiceBytes, long opened, long refused) {
    public static final Counts ZERO = new Counts(0, 0, 0, 0);

    /// Leaves no garbage for each row, as [#plus] would.
    public static <T> Counts sum(List<T> rows, Function<T, Counts> countsOf) {
      long toServiceBytes = 0;
      long fromServiceBytes = 0;
      long opened = 0;
      long refused = 0;
      for (T row : rows) {
        Counts counts = countsOf.apply(row);
        toServiceBytes += counts.toServiceBytes;
        fromServiceBytes += counts.fromServiceBytes;
        opened += counts.opened;
        refused += counts.refused;
      }
      return new Counts(toServiceBytes, fromServiceBytes, opened, refused);
    }

    /// The bytes of both directions.
    public long bytes() {
      return toServiceBytes + fromServiceBytes;
    }

    public Counts plus(Counts other) {
      return new Counts(
          toServiceBytes + other.toServiceBytes,
          fromServiceBytes + other.fromServiceBytes,
          opened + other.opened,
          refused + other.refused);
    }

    public Counts minus(Counts other) {
      return new Counts(
          toServiceBytes - other.toServiceBytes,
          fromServiceBytes - other.fromServiceBytes,
          opened - other.opened,
          refused - other.refused);
    }
  }

  /// All processes that have one name.
  ///
  /// @param name as in the access log: its invitation's name, or the subject of its certificate. It
  ///   is foreign text.
  /// @param open its open connections
  /// @param tunnels 0 if it is not connected
  /// @param roundTrip read only on demand: for a fleet, that costs several times as much as the
  ///   counts
  public record BrokerRow(
      String name, Counts counts, int open, int tunnels, LongSupplier roundTrip) {
    /// By their bytes since the start, and then by name.
    public static final Comparator<BrokerRow> BUSIEST_FIRST =
        comparingLong((BrokerRow row) -> -row.counts.bytes()).thenComparing(BrokerRow::name);

    public BrokerRow(String name, Counts counts, int open, int tunnels, long roundTripMs) {
      this(name, counts, open, tunnels, () -> roundTripMs);
    }

    /// The longest of the latest round trips of its tunnels at this moment, or [#NO_TIME].
    public long roundTripMs() {
      return roundTrip.getAsLong();
    }

    /// The row of [#OTHER] for these totals.
    static BrokerRow other(Counts counts) {
      return new BrokerRow(OTHER, counts, 0, 0, NO_TIME);
    }

    /// This row with the brokers of another one in it.
    BrokerRow plus(BrokerRow row) {
      return new BrokerRow(
          name,
          counts.plus(row.counts),
          open + row.open,
          tunnels + row.tunnels,
          Math.max(roundTripMs(), row.roundTripMs()));
    }
  }

  /// @param open its open connections
  /// @param connect the times to connect to it; empty at a broker
  /// @param firstByte the times from a caller's first byte to the service's first. There is none if
  ///   the service speaks first.
  public record ServiceRow(
      String name,
      Counts counts,
      int open,
      TimeHistogram connect,
      TimeHistogram firstByte,
      Waits waits) {}

  /// Whether a service answers. A caller *waits* from its first byte until the service's first.
  /// Each component is also a field of the service in the JSON of `/status`.
  ///
  /// @param waiting the callers that wait now
  /// @param oldestWaitMs how long the first of them has waited; 0 if none waits
  /// @param silentMs the time since the service's last byte on any connection; null before its
  ///   first
  /// @param unanswered the callers whose wait has ended without an answer since that byte: by their
  ///   reset, or by a FIN or reset of the service. Refused callers do not count.
  /// @param longestAnsweredMs the longest wait that has ended with an answer; null if none has
  /// @param oldestRequestMs the longest time for which a caller has had the last word after an
  ///   answer, or 0. That need not be a wait. Services that speak first do not count.
  public record Waits(
      int waiting,
      long oldestWaitMs,
      @Nullable Long silentMs,
      long unanswered,
      @Nullable Long longestAnsweredMs,
      long oldestRequestMs)
      implements JsonRecords.Inline {}

  /// Null for [#NO_TIME].
  public static @Nullable Long orNull(long ms) {
    return ms == NO_TIME ? null : ms;
  }

  /// At most `limit` brokers by name, the busiest first, and then the rest as [#OTHER].
  public List<BrokerRow> busiestBrokers(int limit) {
    List<BrokerRow> rows = new ArrayList<>();
    BrokerRow rest = BrokerRow.other(Counts.ZERO);
    for (BrokerRow row : brokers.stream().sorted(BrokerRow.BUSIEST_FIRST).toList()) {
      if (rows.size() < limit && !row.name.equals(OTHER)) {
        rows.add(row);
      } else {
        rest = rest.plus(row);
      }
    }
    if (rows.size() < brokers.size()) {
      rows.add(rest);
    }
    return rows;
  }
}
