package org.beaconrelay.server.admission;

import static java.util.Objects.requireNonNull;

import java.util.ArrayDeque;
import java.util.Queue;
import org.jspecify.annotations.Nullable;

/// The limits on links that have not announced yet, and on the links of one source address. A
/// source is identified by a keyed hash of its address.
///
/// **Thread:** any. All shards share one instance and its lock, which a link takes three to five
/// times in its life, for some dozens of nanoseconds. A delayed link takes it again for each try.
/// Nothing takes it to move bytes.
public final class Admission {
  /*
   * Memory is bounded. Sources with open links are bounded by the limit on links. After its last
   * link, the account of a source is kept until its token buckets are full again, which takes a
   * second. Such idle accounts are in a queue. Every change checks two of them, so the queue
   * shrinks faster than it grows; if there are no more changes, a timer calls #forget. If a flood
   * from many addresses exceeds MAX_IDLE_ACCOUNTS, the oldest accounts are removed early, and those
   * sources get another second's worth of tokens.
   */

  /// The number of rejected links per second and source that receive a REJECTED frame. Others are
  /// closed without one.
  static final int NOTICES_PER_SECOND = 16;

  static final int MAX_IDLE_ACCOUNTS = 1 << 16;

  private static final int CHECKS_PER_CHANGE = 2;

  private final int maxPending;
  private final PerSecondLimit notices = new PerSecondLimit(NOTICES_PER_SECOND);
  private final SourceTable accounts = new SourceTable();
  private final LinkCounts linkCounts = new LinkCounts();
  private SourceLimits limits;

  /// When the limit on the links of a source was last lowered; null if it never was.
  private @Nullable Long loweredNs;

  private int pendingCount;
  private int delayedCount;
  private final Queue<SourceAccount> idle = new ArrayDeque<>();

  /// @param maxPending links that have not announced yet
  public Admission(int maxPending, SourceLimits limits) {
    this.maxPending = maxPending;
    this.limits = limits;
  }

  /// Applies other limits to the links that come from now on. Open links count against the new
  /// limits, because links are counted also while a limit is off.
  public synchronized void use(SourceLimits next, long nowNs) {
    if (next.maxLinks() < limits.maxLinks()) {
      loweredNs = nowNs;
    }
    limits = next;
  }

  /// Admits a link from a proxy, whose source is still unknown, or refuses it. An admitted link is
  /// pending.
  ///
  /// @return the reason for a refusal, or null
  public synchronized @Nullable LinkRefusal admitUnidentified(LimitedLink link) {
    if (pendingCount >= maxPending) {
      return LinkRefusal.MAX_PENDING;
    }
    pendingCount++;
    link.pending = true;
    return null;
  }

  /// Admits a link or refuses it. An admitted link is pending.
  ///
  /// @param nowNs the time, by the same clock for all callers
  /// @return the reason for a refusal, or null
  public synchronized @Nullable LinkRefusal enter(LimitedLink link, long sourceHash, long nowNs) {
    endPending(link); // it may be pending already, with an unknown source
    SourceAccount account = accountOf(sourceHash, nowNs);
    LinkRefusal refusal = refusalOf(link, account, nowNs);
    if (refusal == null) {
      account.announcesFullNs = limits.announces().afterTaking(account.announcesFullNs, nowNs);
      if (!endDelay(link)) {
        addLink(account, link);
      }
      account.pending++;
      pendingCount++;
      link.pending = true;
    }
    queueIfIdle(account, nowNs);
    forgetSome(nowNs);
    return refusal;
  }

  /// Lets a link that [#enter] has refused wait until it tries again, if its source only came too
  /// fast. Meanwhile it counts as an open link of its source, but is not pending.
  ///
  /// @return false if the link has to be refused
  public synchronized boolean delay(
      LimitedLink link, LinkRefusal refusal, long sourceHash, long nowNs) {
    boolean isTooFast = limits.delaying().contains(refusal);
    if (link.delayed) {
      // It cannot wait in the kernel while the relay is busy, as a new link does.
      return isTooFast || refusal == LinkRefusal.MAX_PENDING;
    }
    if (!isTooFast || delayedCount >= limits.maxDelayed()) {
      return false;
    }
    SourceAccount account = accountOf(sourceHash, nowNs);
    if (account.links >= limits.maxLinks() || 2 * account.delayed >= limits.maxDelayed()) {
      return false;
    }
    account.delayed++;
    addLink(account, link);
    link.delayed = true;
    delayedCount++;
    return true;
  }

  /// @return whether the link was delayed. Then it still counts as an open link of its source.
  private boolean endDelay(LimitedLink link) {
    if (!link.delayed) {
      return false;
    }
    link.delayed = false;
    delayedCount--;
    requireNonNull(link.account).delayed--;
    return true;
  }

  private void addLink(SourceAccount account, LimitedLink link) {
    account.links++;
    linkCounts.onChange(account.links - 1, account.links);
    link.account = account;
  }

  private @Nullable LinkRefusal refusalOf(LimitedLink link, SourceAccount account, long nowNs) {
    if (pendingCount >= maxPending) {
      return LinkRefusal.MAX_PENDING;
    }
    if (account.pending >= limits.maxPending()) {
      return LinkRefusal.MAX_PENDING_PER_ADDRESS;
    }
    if (!link.delayed && account.links >= limits.maxLinks()) {
      return LinkRefusal.MAX_LINKS_PER_ADDRESS;
    }
    return limits.announces().has(account.announcesFullNs, nowNs)
        ? null
        : LinkRefusal.ANNOUNCE_RATE_PER_ADDRESS;
  }

  /// Admits a refused link for as long as it takes to send it a REJECTED frame, or returns false.
  /// An admitted link is pending.
  public synchronized boolean admitForRejection(LimitedLink link, long sourceHash, long nowNs) {
    endPending(link);
    if (endDelay(link)) {
      removeLink(link, nowNs);
    }
    if (pendingCount >= maxPending) {
      return false;
    }
    SourceAccount account = accountOf(sourceHash, nowNs);
    boolean admitted = notices.has(account.noticesFullNs, nowNs);
    if (admitted) {
      account.noticesFullNs = notices.afterTaking(account.noticesFullNs, nowNs);
      pendingCount++;
      link.pending = true;
    }
    queueIfIdle(account, nowNs);
    return admitted;
  }

  /// Ends the pending state of a link, because it has announced.
  public synchronized void endPending(LimitedLink link) {
    if (link.pending) {
      link.pending = false;
      pendingCount--;
      if (link.account != null) {
        link.account.pending--;
      }
    }
  }

  /// Removes a bridge link that was paired, and gives its source the token back. A pair counts only
  /// for the source of its broker, because thousands of brokers can need one bridge.
  ///
  /// @param ageNs the time since the link was accepted
  /// @return whether [#forget] has to be called later
  public synchronized boolean release(LimitedLink bridge, long ageNs, long nowNs) {
    SourceAccount account = bridge.account;
    if (account != null) {
      account.announcesFullNs = limits.announces().afterReturning(account.announcesFullNs, ageNs);
    }
    return leave(bridge, nowNs);
  }

  /// Takes back [#release], because the link of the broker may close first. It takes no token.
  ///
  /// @param pairedNs a limit that was lowered after this time does not end the pair
  /// @return the reason for a refusal, or null
  public synchronized @Nullable LinkRefusal countAgain(
      LimitedLink bridge, long sourceHash, long pairedNs, long nowNs) {
    SourceAccount account = accountOf(sourceHash, nowNs);
    if (account.links >= limits.maxLinks() && (loweredNs == null || pairedNs - loweredNs > 0)) {
      return LinkRefusal.MAX_LINKS_PER_ADDRESS;
    }
    addLink(account, bridge);
    return null;
  }

  /// Removes a closed link. Idempotent.
  ///
  /// @return whether [#forget] has to be called later
  public synchronized boolean leave(LimitedLink link, long nowNs) {
    endPending(link);
    boolean _ = endDelay(link);
    removeLink(link, nowNs);
    forgetSome(nowNs);
    return !idle.isEmpty();
  }

  private void removeLink(LimitedLink link, long nowNs) {
    SourceAccount account = link.account;
    if (account != null) {
      link.account = null;
      account.links--;
      linkCounts.onChange(account.links + 1, account.links);
      queueIfIdle(account, nowNs);
    }
  }

  // ---- accounts

  private SourceAccount accountOf(long sourceHash, long nowNs) {
    SourceAccount account = accounts.find(sourceHash);
    if (account == null) {
      account = new SourceAccount(sourceHash, nowNs);
      accounts.add(account);
    }
    return account;
  }

  private void queueIfIdle(SourceAccount account, long nowNs) {
    if (account.hasLinks() || account.queued) {
      return;
    }
    if (account.isForgettable(nowNs)) {
      accounts.remove(account);
      return;
    }
    if (idle.size() >= MAX_IDLE_ACCOUNTS) {
      SourceAccount oldest = pollIdle();
      if (!oldest.hasLinks()) {
        accounts.remove(oldest);
      }
    }
    addIdle(account);
  }

  private void forgetSome(long nowNs) {
    for (int i = 0; i < CHECKS_PER_CHANGE && !idle.isEmpty(); i++) {
      checkOldestIdle(nowNs);
    }
  }

  /// Removes the accounts that hold no information any more.
  ///
  /// @return whether this method has to be called again later
  public synchronized boolean forget(long nowNs) {
    for (int left = idle.size(); left > 0; left--) {
      checkOldestIdle(nowNs);
    }
    return !idle.isEmpty();
  }

  private void checkOldestIdle(long nowNs) {
    SourceAccount account = pollIdle();
    if (account.isForgettable(nowNs)) {
      accounts.remove(account);
    } else if (!account.hasLinks()) {
      addIdle(account);
    }
  }

  private void addIdle(SourceAccount account) {
    account.queued = true;
    idle.add(account);
  }

  private SourceAccount pollIdle() {
    SourceAccount account = idle.remove();
    account.queued = false;
    return account;
  }

  /// The number of links that have not announced yet, or are being rejected.
  public synchronized int pendingCount() {
    return pendingCount;
  }

  /// The largest number of links that one source has.
  public synchronized int mostLinksOfOneSource() {
    return linkCounts.most();
  }

  /// The number of sources that have an account.
  public synchronized int sourceCount() {
    return accounts.count();
  }
}
