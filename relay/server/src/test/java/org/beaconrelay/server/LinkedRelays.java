package org.beaconrelay.server;

import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.beaconrelay.server.rendezvous.Liveness;
import org.beaconrelay.server.replicas.Offer;
import org.beaconrelay.server.replicas.Offers;
import org.beaconrelay.server.replicas.OtherReplica;
import org.beaconrelay.server.replicas.RemoteBridge;

/// Two relays in the test's process that know each other's bridge links, without a cluster between
/// them.
record LinkedRelays(TestRelay one, TestRelay other) implements AutoCloseable {
  /// A relay as the other one sees it.
  private static final class Neighbour implements OtherReplica, Offers.Listener {
    private final ReplicaLinks own;
    private final ReplicaLinks target;
    private final Map<Offer, RemoteBridge> told = new ConcurrentHashMap<>();
    private volatile long pausedUntilNs = System.nanoTime();

    Neighbour(ReplicaLinks own, ReplicaLinks target) {
      this.own = own;
      this.target = target;
    }

    @Override
    public void onChange(Offer offer, boolean isWithdrawn) {
      if (isWithdrawn) {
        target.remove(List.of(told.remove(offer)));
        return;
      }
      RemoteBridge bridge =
          target.newBridge(
              this, offer.ticket(), offer.place().infoHash(), offer.place().tag(), offer.sinceNs());
      told.put(offer, bridge);
      target.add(List.of(bridge));
    }

    @Override
    public InetSocketAddress hopAddress() {
      return own.hopAddress();
    }

    @Override
    public Liveness liveness() {
      return System.nanoTime() - pausedUntilNs < 0 ? Liveness.GONE : Liveness.ALIVE;
    }

    @Override
    public void onHopFailed() {
      pausedUntilNs = System.nanoTime() + 100_000_000;
    }
  }

  /// Starts relays whose deadlines are held. A hop has a second for each answer, and loses its
  /// bridge link if a loop stands still for longer.
  static LinkedRelays startHeld(Consumer<TestSettings> change) throws RelayStartException {
    return start(change.andThen(settings -> settings.holdsDeadlines = true));
  }

  /// @param change modifies the settings of both
  static LinkedRelays start(Consumer<TestSettings> change) throws RelayStartException {
    TestRelay one = TestRelay.start(change.andThen(settings -> settings.replicas = true));
    TestRelay other = TestRelay.start(change.andThen(settings -> settings.replicas = true));
    tell(one.relay().replicas(), other.relay().replicas());
    tell(other.relay().replicas(), one.relay().replicas());
    return new LinkedRelays(one, other);
  }

  private static void tell(ReplicaLinks own, ReplicaLinks target) {
    own.offers().setListener(new Neighbour(own, target));
  }

  @Override
  public void close() {
    one.awaitNoLinks();
    other.awaitNoLinks();
    other.auditAndStop();
    one.close(); // it started first, so it counts the descriptors of both
  }
}
