package org.beaconrelay.server.link;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.NavigableMap;
import java.util.SequencedSet;
import java.util.TreeMap;

/// The traffic of a shard by bridge CA. It knows pseudonyms, and no info_hash.
///
/// Bytes stay in the account of the shard on which they have moved. So an account outlives its last
/// pair until its rates are zero, and short pairs count too.
///
/// **Thread:** shard-confined.
public final class CaAccounts {
  /// Of the accounts without pairs. It bounds their memory, and the time of [#forget].
  static final int MAX_UNUSED = 4096;

  /// A tree never pauses to grow, and a reader can go on behind any pseudonym.
  private final NavigableMap<Long, CaAccount> accounts = new TreeMap<>();

  /// In the order in which they have lost their last pair.
  private final SequencedSet<CaAccount> unused = new LinkedHashSet<>();

  /// The bytes of the accounts beyond [#MAX_UNUSED].
  private final CaAccount displaced = new CaAccount(CaTraffic.SEVERAL);

  private final Runnable onUnused;

  /// @param onUnused runs when there is something to [#forget] later
  public CaAccounts(Runnable onUnused) {
    this.onUnused = onUnused;
  }

  /// Counts a pair that has opened, or has come from another shard.
  ///
  /// @return where it adds its bytes
  CaAccount enter(long pseudonym) {
    CaAccount account = accounts.computeIfAbsent(pseudonym, CaAccount::new);
    if (account.pairs++ == 0) {
      unused.remove(account);
    }
    return account;
  }

  /// Counts a pair that has ended, or goes to another shard.
  void leave(CaAccount account, long nowNs) {
    if (--account.pairs > 0) {
      return;
    }
    if (!account.hasBytes(nowNs)) {
      accounts.remove(account.pseudonym);
      return;
    }
    unused.add(account);
    if (unused.size() > MAX_UNUSED) {
      displaced.addBytesOf(removeOldest(), nowNs);
    }
    onUnused.run();
  }

  /// Removes at least the accounts that have had no pair for two periods.
  ///
  /// @return whether there is more to forget later
  public boolean forget(long nowNs) {
    while (!unused.isEmpty() && !unused.getFirst().hasBytes(nowNs)) {
      removeOldest();
    }
    return !unused.isEmpty();
  }

  private CaAccount removeOldest() {
    CaAccount oldest = unused.removeFirst();
    accounts.remove(oldest.pseudonym);
    return oldest;
  }

  /// The next accounts, in the order of their pseudonyms. The first of all is for
  /// [CaTraffic#SEVERAL].
  ///
  /// @param from the least pseudonym
  /// @param atMost positive
  public List<CaTraffic> read(long from, int atMost, long nowNs) {
    List<CaTraffic> rows = new ArrayList<>();
    if (from == CaTraffic.SEVERAL) {
      rows.add(displaced.read(nowNs));
    }
    for (CaAccount account : accounts.tailMap(from).values()) {
      if (rows.size() == atMost) {
        break;
      }
      rows.add(account.read(nowNs));
    }
    return rows;
  }
}
