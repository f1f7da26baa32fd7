package org.beaconrelay.identity.list;

import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntPredicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.beaconrelay.identity.InvitedBroker;

/// Decides whom a bridge still serves if it may read the [ListHead] but no [ListPage], as with the
/// policy of the first format. A revocation can leave the head before the bridge has seen it. So
/// after one, the bridge suspends each page whose stamp does not fit the brokers that it knows.
///
/// **Thread:** any; changes need the turn of [StoreTurns].
final class RefusedPages {
  /// For each page, the last stamp that did fit. A revocation in the head changes only the brokers.
  private final Map<Integer, String> fitting = new HashMap<>();

  /// [ListHead#revocations] when nothing was missing here; negative in the first format.
  private long knownRevocations = -1;

  private volatile Set<Integer> suspended = Set.of();
  private final AtomicLong suspensions = new AtomicLong();

  boolean isSuspended(InvitedBroker broker) {
    Set<Integer> pages = suspended;
    return !pages.isEmpty() && pages.contains(ListPage.of(broker));
  }

  boolean hasSuspended() {
    return !suspended.isEmpty();
  }

  /// Grows when a further page is suspended.
  long suspensions() {
    return suspensions.get();
  }

  /// @param head up to which all changes are known
  void onCurrent(ListHead head) {
    knownRevocations = head.hasPages() ? head.revocations() : -1;
    suspended = Set.of();
  }

  /// @param isStale whether a page was not read since it got its stamp
  void onRefused(ListHead head, IntPredicate isStale, Collection<InvitedBroker> known) {
    Map<Integer, Map<String, InvitedBroker>> byPage =
        known.stream()
            .collect(
                Collectors.groupingBy(
                    ListPage::of, Collectors.toMap(InvitedBroker::id, broker -> broker)));
    Set<Integer> changed =
        IntStream.range(0, ListPage.COUNT)
            .filter(isStale)
            .filter(page -> !fits(head, page, byPage.getOrDefault(page, Map.of())))
            .boxed()
            .collect(Collectors.toUnmodifiableSet());
    if (changed.isEmpty()) {
      onCurrent(head);
    } else if (head.revocations() != knownRevocations) { // else there were only invitations
      boolean isMore = !suspended.containsAll(changed);
      suspended = changed;
      if (isMore) {
        suspensions.incrementAndGet();
      }
    }
  }

  private boolean fits(ListHead head, int page, Map<String, InvitedBroker> brokers) {
    String stamp = head.stamps().get(page);
    if (head.describes(page, ListPage.digestOf(new BrokerList("", "", brokers)))) {
      fitting.put(page, stamp);
    }
    return stamp.equals(fitting.get(page));
  }
}
