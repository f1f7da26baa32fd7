package org.beaconrelay.server;

import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.beaconrelay.protocol.Role;
import org.beaconrelay.server.admission.LinkBudget;
import org.beaconrelay.server.link.CloseReason;
import org.beaconrelay.server.link.Hop;
import org.beaconrelay.server.link.HopOpening;
import org.beaconrelay.server.link.Pair;
import org.beaconrelay.server.link.PairTools;
import org.beaconrelay.server.link.ShardIo;
import org.beaconrelay.server.link.Waiting;
import org.beaconrelay.server.linux.TcpSockets;
import org.beaconrelay.server.metrics.Counter;
import org.beaconrelay.server.metrics.Counters;
import org.beaconrelay.server.metrics.ShardTiming;
import org.beaconrelay.server.metrics.Timings;
import org.beaconrelay.server.rendezvous.RemoteRendezvous;
import org.beaconrelay.server.rendezvous.Rendezvous;
import org.beaconrelay.server.rendezvous.WaitingEntry;
import org.beaconrelay.server.replicas.Offer;
import org.beaconrelay.server.replicas.Offers;
import org.beaconrelay.server.replicas.RemoteBridge;
import org.beaconrelay.server.time.Deadline;
import org.jspecify.annotations.Nullable;

/// Pairs the links of a shard with links at other replicas.
///
/// The replica of the broker connects to the replica of the bridge. There, the bridge link is
/// paired with this hop as with a local broker, if it still waits. Meanwhile the broker link is in
/// no table, so that nothing else is paired with it.
///
/// **Thread:** shard-confined.
final class RemotePairing implements RemoteRendezvous.Hops {
  private static final long ANSWER_NS = 1_000_000_000L;

  /// The pause before links are matched again whose counterpart could not be reached.
  private static final long RETRY_NS = 1_000_000_000L;

  private final PairTools pairs;
  private final ShardIo io;
  private final Rendezvous rendezvous;
  private final Counters<Counter> counters;
  private final Timings timings;
  private final LinkBudget budget;
  private final Offers offers;
  private final LongSupplier pairIds;
  private final Consumer<Waiting> findAgain;
  private final Consumer<Pair> place;
  private final RemoteRendezvous remote;
  private final TcpSockets sockets = new TcpSockets();
  private final Set<HopOpening> openings = new HashSet<>();
  private final Deadline retryDue;

  /// @param pairIds creates the ids of new pairs
  /// @param findAgain looks for a local counterpart, or lets a broker link wait again
  /// @param place starts a new pair on some shard
  RemotePairing(
      PairTools pairs,
      Rendezvous rendezvous,
      Offers offers,
      LinkBudget budget,
      Counters<Counter> counters,
      Timings timings,
      LongSupplier pairIds,
      Consumer<Waiting> findAgain,
      Consumer<Pair> place) {
    this.pairs = pairs;
    this.io = pairs.io();
    this.rendezvous = rendezvous;
    this.budget = budget;
    this.counters = counters;
    this.timings = timings;
    this.offers = offers;
    this.pairIds = pairIds;
    this.findAgain = findAgain;
    this.place = place;
    this.remote = new RemoteRendezvous(rendezvous, this);
    this.retryDue = new Deadline(remote::retry);
  }

  /// A link waits, because it has no counterpart here.
  void onWaiting(Waiting waiting) {
    if (waiting.role() == Role.BRIDGE) {
      waiting.offerTo(offers);
    } else {
      remote.match(waiting.place());
    }
  }

  // ---- the bridge links of other replicas

  void add(List<RemoteBridge> bridges) {
    for (RemoteBridge bridge : bridges) {
      remote.add(bridge.place());
    }
  }

  void remove(Collection<RemoteBridge> bridges) {
    for (RemoteBridge bridge : bridges) {
      bridge.withdraw();
      remote.remove(bridge.place());
    }
  }

  /// See [RemoteRendezvous#collectTags].
  void collectTags(WaitingEntry link, Set<Integer> tags) {
    remote.collectTags(link, tags);
  }

  /// The number of bridge links known.
  int remoteCount() {
    return remote.count();
  }

  // ---- a broker waits here

  @Override
  public void retryLater() {
    io.deadlines().schedule(retryDue, RETRY_NS);
  }

  @Override
  public void open(WaitingEntry brokerPlace, WaitingEntry bridgePlace) {
    Waiting broker = (Waiting) brokerPlace.waiter();
    RemoteBridge bridge = (RemoteBridge) bridgePlace.waiter();
    long startNs = System.nanoTime();
    int fd = budget.openHop() ? connect(bridge) : -1;
    if (fd < 0) {
      onFailed(broker, bridge);
      return;
    }
    exchange(
        fd,
        new byte[0],
        HopMessages.NONCE_LENGTH,
        nonce -> {
          if (nonce == null) {
            onNoAnswer(broker, bridge);
          } else {
            exchange(
                fd,
                HopMessages.request(bridge.ticket(), nonce),
                HopMessages.LENGTH,
                answer -> onAnswer(broker, bridge, fd, answer, startNs));
          }
        });
  }

  /// Sends a message, and receives one.
  ///
  /// @param onEnd gets null, and the socket is closed, if nothing comes in time
  private void exchange(
      int fd, byte[] message, int answerLength, Consumer<byte @Nullable []> onEnd) {
    HopOpening opening =
        new HopOpening(
            io,
            fd,
            message,
            answerLength,
            (ended, answer) -> {
              openings.remove(ended);
              onEnd.accept(answer);
            });
    openings.add(opening);
    opening.start(ANSWER_NS);
  }

  private int connect(RemoteBridge bridge) {
    int fd = sockets.connect(bridge.replica().hopAddress(), pairs.timeouts().tcpOptions());
    if (fd < 0) {
      budget.closeHop();
    }
    return fd;
  }

  private void onAnswer(
      Waiting broker, RemoteBridge bridge, int fd, byte @Nullable [] answer, long startNs) {
    if (answer == null) {
      onNoAnswer(broker, bridge);
      return;
    }
    Long pairId = HopMessages.readPairId(answer, bridge.ticket());
    if (pairId == null) {
      close(fd);
      counters.increment(Counter.HOPS_LATE);
      resume(broker);
      return;
    }
    if (!broker.isCurrent() || pairs.access().rejectIfDenied(broker.link())) {
      reset(fd);
    } else if (!broker.tellPaired(pairId)) {
      broker.link().close(CloseReason.WITHDRAWN);
      reset(fd);
    } else {
      counters.increment(Counter.HOPS_PAIRED);
      timings.get(ShardTiming.HOP).record(System.nanoTime() - startNs);
      place.accept(Pair.join(pairs, pairId, broker, new Hop(io, fd, budget::closeHop)));
    }
  }

  private void onNoAnswer(Waiting broker, RemoteBridge bridge) {
    budget.closeHop();
    onFailed(broker, bridge);
  }

  /// The bridge link may still wait, so it stays known.
  private void onFailed(Waiting broker, RemoteBridge bridge) {
    counters.increment(Counter.HOPS_FAILED);
    bridge.replica().onHopFailed();
    remote.putBack(bridge.place());
    resume(broker);
  }

  private void resume(Waiting broker) {
    if (broker.isCurrent()) {
      findAgain.accept(broker);
    }
  }

  // ---- a bridge waits here

  /// Pairs a bridge link with the hop of a broker.
  ///
  /// @param fd the connection to the broker's replica, which has proved to know the ticket of the
  ///   offer
  void onHop(int fd, Offer offer) {
    Waiting bridge = (Waiting) offer.place().waiter();
    if (rendezvous.isDraining()
        || !offer.place().isWaiting()
        || pairs.access().rejectIfDenied(bridge.link())) {
      refuse(fd);
      return;
    }
    rendezvous.withdraw(offer.place());
    long pairId = pairIds.getAsLong();
    if (!bridge.tellPaired(pairId)) {
      bridge.link().close(CloseReason.WITHDRAWN);
      refuse(fd);
      return;
    }
    byte[] answer = HopMessages.answer(offer.ticket(), pairId);
    if (io.syscalls().send(fd, answer) != answer.length) {
      bridge.link().reset(CloseReason.COUNTERPART_LOST);
      reset(fd);
      return;
    }
    timings.get(ShardTiming.WAIT).record(System.nanoTime() - bridge.link().phaseStartNs());
    place.accept(Pair.join(pairs, pairId, bridge, new Hop(io, fd, budget::closeHop)));
  }

  private void refuse(int fd) {
    int _ = io.syscalls().send(fd, HopMessages.gone());
    close(fd);
  }

  private void reset(int fd) {
    io.syscalls().lingerZero(fd);
    close(fd);
  }

  private void close(int fd) {
    io.syscalls().close(fd);
    budget.closeHop();
  }

  /// Closes the hops that are not part of a pair. Drain the [Rendezvous] first, so that no others
  /// follow.
  void stop() {
    openings.forEach(
        opening -> {
          opening.close();
          budget.closeHop();
        });
    openings.clear();
  }
}
