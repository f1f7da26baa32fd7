package org.beaconrelay.server.replicas;

import java.security.SecureRandom;
import java.util.Collection;
import java.util.Collections;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.beaconrelay.server.rendezvous.WaitingEntry;
import org.jspecify.annotations.Nullable;

/// All bridge links that wait at this relay.
///
/// **Thread:** any. All shards share one instance.
public final class Offers {
  /// Tells the other replicas.
  ///
  /// **Thread:** called on the shards' threads, concurrently; must neither block nor throw.
  public interface Listener {
    /// [#all] shows the change already.
    void onChange(Offer offer, boolean isWithdrawn);
  }

  private final Map<Long, Offer> offers = new ConcurrentHashMap<>();
  private final SecureRandom random = new SecureRandom();
  private volatile Listener listener = (_, _) -> {};

  public void setListener(Listener added) {
    listener = added;
  }

  /// Offers a link that has begun to wait.
  ///
  /// @param sinceNs when it began to wait, by [System#nanoTime]
  public Offer add(WaitingEntry place, long sinceNs) {
    Offer offer = new Offer(Ticket.random(random), place, sinceNs);
    offers.put(offer.ticket().id(), offer);
    listener.onChange(offer, false);
    return offer;
  }

  /// The link no longer waits.
  public void withdraw(Offer offer) {
    offers.remove(offer.ticket().id());
    listener.onChange(offer, true);
  }

  /// The offer whose ticket has this id, or null if its link no longer waits.
  public @Nullable Offer find(long id) {
    return offers.get(id);
  }

  /// A view of the offers, which may change meanwhile.
  public Collection<Offer> all() {
    return Collections.unmodifiableCollection(offers.values());
  }
}
