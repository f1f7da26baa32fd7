package org.beaconrelay.server;

import java.net.InetSocketAddress;
import java.util.Collection;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;
import org.beaconrelay.protocol.InfoHash;
import org.beaconrelay.server.replicas.Offers;
import org.beaconrelay.server.replicas.OtherReplica;
import org.beaconrelay.server.replicas.RemoteBridge;
import org.beaconrelay.server.replicas.Ticket;
import org.beaconrelay.server.transport.Acceptor;

/// The bridge links that wait at this relay and at its replicas. The cluster passes them on.
///
/// **Thread:** any.
public final class ReplicaLinks {
  /// A replica that leaves takes all its entries along. A shard changes this many in one step.
  private static final int BATCH = 1024;

  private final Router router;
  private final Offers offers;
  private final HopIntake intake;
  private final Acceptor acceptor;

  /// @param acceptor passes hops to `intake`
  ReplicaLinks(Router router, Offers offers, HopIntake intake, Acceptor acceptor) {
    this.router = router;
    this.offers = offers;
    this.intake = intake;
    this.acceptor = acceptor;
  }

  /// Starts to accept hops. Call it on the thread of the acceptor's shard.
  void start() {
    acceptor.start();
  }

  /// Stops accepting hops. Call it on the thread of the acceptor's shard.
  void stop() {
    acceptor.close();
    intake.stop();
  }

  /// The bridge links that wait at this relay.
  public Offers offers() {
    return offers;
  }

  /// Where this relay accepts hops.
  public InetSocketAddress hopAddress() {
    return acceptor.address();
  }

  /// Makes the entry of a bridge link that waits at another replica.
  ///
  /// @param sinceNs when it began to wait, by [System#nanoTime]
  public RemoteBridge newBridge(
      OtherReplica replica, Ticket ticket, InfoHash infoHash, int tag, long sinceNs) {
    return new RemoteBridge(replica, ticket, infoHash, tag, router.hash(infoHash), sinceNs);
  }

  /// Adds entries: brokers that wait here are paired with them.
  public void add(Collection<RemoteBridge> bridges) {
    distribute(bridges, RemotePairing::add);
  }

  /// Removes entries that were added.
  public void remove(Collection<RemoteBridge> bridges) {
    distribute(bridges, RemotePairing::remove);
  }

  private void distribute(
      Collection<RemoteBridge> bridges, BiConsumer<RemotePairing, List<RemoteBridge>> change) {
    bridges.stream()
        .collect(Collectors.groupingBy(this::owner))
        .forEach(
            (shard, some) -> {
              for (int from = 0; from < some.size(); from += BATCH) {
                List<RemoteBridge> batch = some.subList(from, Math.min(some.size(), from + BATCH));
                shard.executeInTurn(() -> change.accept(shard.remote(), batch));
              }
            });
  }

  private Shard owner(RemoteBridge bridge) {
    return router.owner(router.hash(bridge.place().infoHash()));
  }
}
