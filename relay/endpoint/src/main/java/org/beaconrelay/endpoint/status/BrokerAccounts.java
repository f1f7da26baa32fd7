package org.beaconrelay.endpoint.status;

import static java.util.Comparator.comparingLong;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongSupplier;
import org.beaconrelay.endpoint.status.Traffic.BrokerRow;
import org.beaconrelay.endpoint.status.Traffic.Counts;
import org.jspecify.annotations.Nullable;

/// The traffic of a bridge's brokers. It is bounded in two ways, and what loses or lacks its name
/// counts as [Traffic#OTHER], so the sums stay exact.
///
/// - **Memory.** Each broker with a tunnel or connection has an account. Of the others, only those
///   with a series and the [#KEPT_ABSENT] busiest keep theirs.
/// - **Metrics.** At most [#MAX_SERIES] brokers get a series. None loses it, because its total
///   would have to vanish, or to look like a burst of the rest. So beyond the first [#FREE_SERIES],
///   a series has a price in bytes. That doubles as they are given out, and some are always left
///   for a broker that is far busier than those before it.
///
/// **Thread:** any. Event loops call only [#hold], which waits for no reader.
final class BrokerAccounts {
  static final int KEPT_ABSENT = 1_000;
  static final int FREE_SERIES = 100;
  static final int MAX_SERIES = 300;
  static final long FIRST_PRICE_BYTES = 1 << 20;

  /// The last series then costs 16 TiB.
  static final int SERIES_PER_PRICE = 8;

  static final class BrokerAccount extends Account {
    /// The latest round trip of each tunnel.
    final Set<LongSupplier> tunnels = ConcurrentHashMap.newKeySet(2);

    /// Grows only while the map computes its entry, so that a removal cannot overtake that.
    private final AtomicInteger holders = new AtomicInteger();

    private final LongSupplier roundTrip = this::longestRoundTripMs;
    private boolean hasSeries;
    private boolean isSeriesShown;

    /// The part of its counts that metrics have shown as [Traffic#OTHER], where it has to stay.
    private Counts shownAsOther = Counts.ZERO;

    private BrokerAccount(String name) {
      super(name);
    }

    void release() {
      holders.decrementAndGet();
    }

    private BrokerRow read(Counts counts) {
      return new BrokerRow(name, counts, open.get(), tunnels.size(), roundTrip);
    }

    private long longestRoundTripMs() {
      long roundTripMs = Traffic.NO_TIME;
      for (LongSupplier tunnel : tunnels) {
        roundTripMs = Math.max(roundTripMs, tunnel.getAsLong());
      }
      return roundTripMs;
    }
  }

  private record Ranked(BrokerAccount account, long bytes) {}

  private final Map<String, BrokerAccount> accounts = new ConcurrentHashMap<>();
  private Counts forgotten = Counts.ZERO;
  private int series;
  private boolean isOtherShown;
  private volatile int forgetAtSize = 2 * KEPT_ABSENT;

  /// The account of a name. It is not forgotten before [BrokerAccount#release].
  BrokerAccount hold(String name) {
    return accounts.compute(
        name,
        (_, known) -> {
          BrokerAccount account = known == null ? new BrokerAccount(name) : known;
          account.holders.incrementAndGet();
          return account;
        });
  }

  /// Forgets absent brokers, after each [#KEPT_ABSENT] new names.
  void forgetIfDue() {
    if (accounts.size() >= forgetAtSize) {
      forget();
    }
  }

  private synchronized void forget() {
    List<Ranked> absent = new ArrayList<>();
    for (BrokerAccount account : accounts.values()) {
      if (account.holders.get() == 0 && !account.hasSeries) {
        absent.add(new Ranked(account, account.counts().bytes()));
      }
    }
    busiestFirst(absent).stream()
        .skip(KEPT_ABSENT)
        .forEach(each -> accounts.compute(each.account.name, (_, _) -> forget(each.account)));
    forgetAtSize = accounts.size() + KEPT_ABSENT;
  }

  /// @return the account if its broker has just returned
  private @Nullable BrokerAccount forget(BrokerAccount account) {
    if (account.holders.get() > 0) {
      return account;
    }
    forgotten = forgotten.plus(account.counts());
    return null;
  }

  private static List<Ranked> busiestFirst(List<Ranked> accounts) {
    accounts.sort(comparingLong(Ranked::bytes).reversed());
    return accounts;
  }

  /// A row for each account. A broker that was forgotten begins at 0 again.
  synchronized List<BrokerRow> readAll() {
    List<BrokerRow> rows = new ArrayList<>(accounts.size() + 1);
    for (BrokerAccount account : accounts.values()) {
      rows.add(account.read(account.counts()));
    }
    if (!forgotten.equals(Counts.ZERO)) {
      rows.add(BrokerRow.other(forgotten));
    }
    return rows;
  }

  /// A row for each series, and one for the rest. No row of an earlier call is missing, and no
  /// count is lower. A new row has its counts only from the next call on, because Prometheus counts
  /// nothing of a series' first sample.
  synchronized List<BrokerRow> readSeries() {
    giveSeries();
    List<BrokerRow> rows = new ArrayList<>(series + 1);
    BrokerRow other = BrokerRow.other(forgotten);
    for (BrokerAccount account : accounts.values()) {
      if (account.hasSeries) {
        Counts counts = account.counts().minus(account.shownAsOther);
        rows.add(account.read(account.isSeriesShown ? counts : Counts.ZERO));
        account.isSeriesShown = true;
        other = other.plus(BrokerRow.other(account.shownAsOther));
      } else {
        account.shownAsOther = account.counts();
        other = other.plus(account.read(account.shownAsOther));
      }
    }
    if (series >= FREE_SERIES || !other.counts().equals(Counts.ZERO)) {
      Counts counts = isOtherShown ? other.counts() : Counts.ZERO;
      rows.add(
          new BrokerRow(other.name(), counts, other.open(), other.tunnels(), other.roundTrip()));
      isOtherShown = true;
    }
    return rows;
  }

  private void giveSeries() {
    List<Ranked> candidates = new ArrayList<>();
    for (BrokerAccount account : accounts.values()) {
      long bytes = account.toServiceBytes.get() + account.fromServiceBytes.get();
      if (!account.hasSeries && bytes >= priceBytes()) {
        candidates.add(new Ranked(account, bytes));
      }
    }
    for (Ranked candidate : busiestFirst(candidates)) {
      if (candidate.bytes >= priceBytes()) {
        candidate.account.hasSeries = true;
        series++;
      }
    }
  }

  /// The bytes that a broker must have carried to get the next series.
  private long priceBytes() {
    if (series >= MAX_SERIES) {
      return Long.MAX_VALUE;
    }
    return series < FREE_SERIES
        ? 0
        : FIRST_PRICE_BYTES << ((series - FREE_SERIES) / SERIES_PER_PRICE);
  }
}
