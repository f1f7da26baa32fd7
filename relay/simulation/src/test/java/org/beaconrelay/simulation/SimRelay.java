package org.beaconrelay.simulation;

import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.SequencedSet;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.beaconrelay.client.RejectedException;
import org.beaconrelay.machines.Route;
import org.beaconrelay.machines.UntrustedRelayException;
import org.beaconrelay.protocol.BridgeList;
import org.beaconrelay.protocol.BridgeTag;
import org.beaconrelay.protocol.RejectReason;
import org.jspecify.annotations.Nullable;

/// A relay: it pairs a link with one of the other role whose tag suits it, and can fail in several
/// ways. It takes the newest link of a bridge, and the oldest one of a broker.
final class SimRelay implements Route {
  /// The default of `--max-pending`, and the kernel's queue of connections in front of it.
  static final int MAX_BACKLOG = 1_024 + 4_096;

  /// From this many other brokers on, a link is told that it queues.
  private static final int QUEUE_LENGTH = 16;

  /// For this long, a list names a bridge that has served a queue.
  private static final long BUSY_MS = 10_000;

  enum State {
    UP,
    /// It rejects new links, and keeps its pairs.
    DRAINING,
    /// It accepts TCP connections, and does nothing else.
    FROZEN,
    DOWN
  }

  private final World world;
  private final Timeline time;
  private final String name;
  private final SequencedSet<SimLink> bridges = new LinkedHashSet<>();
  private final SequencedSet<SimLink> brokers = new LinkedHashSet<>();

  /// The broker's end of each pair.
  private final List<TcpEnd> pairs = new ArrayList<>();

  /// When each tag has last served a queue.
  private final Map<Integer, Long> servedMs = new LinkedHashMap<>();

  final SimProcessor processor;

  /// The lines up and down of new pairs; if empty, they use the lines of their broker.
  List<Line> ownLines = List.of();

  State state = State.UP;
  int announces;
  long stalledUntilMs;

  /// The extra delay of the path through this relay, in each direction.
  long detourUs;

  /// If not null, the relay rejects each broker with this.
  @Nullable RejectedException rejection;

  /// False if a load balancer gives the requests for lists to a replica without the queue.
  boolean listsBusy = true;

  long listDelayMs;

  /// Selects the endpoints that get no tunnel here.
  Predicate<SimProcess> denies = _ -> false;

  /// Whether nothing passes through new pairs.
  boolean losesHandshakes;

  /// Asked at each handshake, because a load balancer can lead to any replica.
  BooleanSupplier isTrusted = () -> true;

  int untrustedHandshakes;

  SimRelay(World world, String name) {
    this.world = world;
    this.time = world.time;
    this.name = name;
    this.processor = new SimProcessor(time);
  }

  @Override
  public String name() {
    return name;
  }

  @Override
  public String toString() {
    return name;
  }

  /// The brokers' ends of the pairs that work.
  List<TcpEnd> pairs() {
    pairs.removeIf(end -> end.isCut() || (end.isClosed() && end.peer().isClosed()));
    return pairs.stream().filter(TcpEnd::isIntact).toList();
  }

  int waitingBridges() {
    return bridges.size();
  }

  // ---- pairing

  void announce(SimLink link) {
    if (state != State.DOWN && !isTrusted.getAsBoolean()) {
      untrustedHandshakes++;
      end(link, new UntrustedRelayException(name + ": another pin", null));
      return;
    }
    announces++;
    switch (state) {
      case DOWN -> end(link, new IOException(name + ": connection reset by peer"));
      case FROZEN -> link.timeOut();
      case DRAINING -> end(link, new RejectedException(RejectReason.DRAINING, 1));
      case UP -> admit(link);
    }
  }

  private void admit(SimLink link) {
    SequencedSet<SimLink> others = link.isBridge() ? brokers : bridges;
    SimLink other =
        (link.isBridge() ? others : others.reversed())
            .stream().filter(link::suits).findFirst().orElse(null);
    if (!link.isBridge() && rejection != null) {
      end(link, rejection);
    } else if (link.tag().equals(BridgeTag.LIST)) {
      world.lists++;
      BridgeList list =
          new BridgeList(
              Stream.concat(
                      bridges.reversed().stream().map(bridge -> bridge.tag().value()), busyTags())
                  .distinct()
                  .toList(),
              listsBusy && hasQueue());
      Runnable answer = () -> link.receive(() -> link.onListed(list));
      if (listDelayMs == 0) {
        answer.run();
      } else {
        time.afterMs(listDelayMs, answer);
      }
    } else if (denies.test(link.process)) {
      end(link, new RejectedException(RejectReason.NOT_ALLOWED, 0));
    } else if (other == null) {
      link.isQueued = !link.isBridge() && hasQueue();
      (link.isBridge() ? bridges : brokers).add(link);
      link.receive(link::onWaiting);
      if (link.waitMs() > 0) {
        time.afterMs(link.waitMs(), () -> onWaitTimeout(link));
      }
    } else {
      if (link.isBridge() && hasQueue()) {
        servedMs.put(link.tag().value(), time.nowMs());
      }
      others.remove(other);
      pair(link.isBridge() ? other : link, link.isBridge() ? link : other);
    }
  }

  private boolean hasQueue() {
    return brokers.size() + world.settings.unseenBrokers >= QUEUE_LENGTH;
  }

  private Stream<Integer> busyTags() {
    return servedMs.entrySet().stream()
        .filter(served -> listsBusy && hasQueue() && time.nowMs() - served.getValue() < BUSY_MS)
        .map(Map.Entry::getKey);
  }

  private void onWaitTimeout(SimLink link) {
    if (brokers.remove(link)) {
      end(link, new RejectedException(RejectReason.WAIT_TIMEOUT, 1));
    }
  }

  private void pair(SimLink broker, SimLink bridge) {
    world.handshakes++;
    SimProcess at = broker.process;
    List<Line> lines = ownLines.isEmpty() ? List.of(at.up, at.down) : ownLines;
    TcpEnd end = TcpEnd.connect(time, lines.getFirst(), lines.getLast(), world.settings.linkBytes);
    end.detourUs = detourUs + bridge.process.detourUs;
    end.peer().detourUs = end.detourUs;
    pairs.add(end);
    if (losesHandshakes) {
      end.cut();
    }
    for (SimLink link : List.of(broker, bridge)) {
      link.tcp = link.isBridge() ? end.peer() : end;
      link.counterpart = link.isBridge() ? broker : bridge;
      link.receive(link::onPaired);
      if (link.isOver()) { // its FIN was on its way
        link.tcp.close(false);
        link.counterpart.afterUs(2 * world.settings.delayUs, link.counterpart::finishHandshake);
      }
    }
  }

  void withdraw(SimLink link) {
    bridges.remove(link);
    brokers.remove(link);
  }

  private static void end(SimLink link, IOException problem) {
    link.receive(() -> link.fail(problem));
  }

  private void endWaiting(IOException problem) {
    for (Set<SimLink> links : List.of(bridges, brokers)) {
      links.forEach(link -> end(link, problem));
      links.clear();
    }
  }

  // ---- faults

  /// Both ends of each link get a reset.
  void kill() {
    world.log(this, "is killed");
    state = State.DOWN;
    endWaiting(new IOException(name + ": connection reset by peer"));
    List.copyOf(pairs).forEach(end -> cut(end, true, true));
    pairs.clear();
  }

  void start() {
    world.log(this, "starts");
    state = State.UP;
  }

  void drain() {
    world.log(this, "drains");
    state = State.DRAINING;
    endWaiting(new RejectedException(RejectReason.DRAINING, 1));
  }

  /// Rejects the brokers that wait, and further ones.
  void rejectBrokers(RejectedException why) {
    rejection = why;
    brokers.forEach(link -> end(link, why));
    brokers.clear();
  }

  /// Nothing passes any more. The keepalive of TCP ends waiting links.
  void freeze() {
    world.log(this, "freezes");
    state = State.FROZEN;
    pairs.forEach(TcpEnd::cut);
    pairs.clear();
    for (Set<SimLink> links : List.of(bridges, brokers)) {
      links.forEach(SimLink::timeOut);
      links.clear();
    }
  }

  /// Stands still, and loses nothing. Its kernel accepts connections.
  void stall(long ms) {
    world.log(this, "stalls for %d ms".formatted(ms));
    stalledUntilMs = time.nowMs() + ms;
    for (TcpEnd end : pairs) {
      end.pauseUntil(stalledUntilMs);
      end.peer().pauseUntil(stalledUntilMs);
    }
  }

  /// Ends one pair.
  ///
  /// @param brokerEnd one of [#pairs]
  void cut(TcpEnd brokerEnd, boolean brokerNotices, boolean bridgeNotices) {
    brokerEnd.cut();
    if (brokerNotices) {
      time.afterUs(world.settings.delayUs, brokerEnd::onReset);
    }
    if (bridgeNotices) {
      time.afterUs(world.settings.delayUs, brokerEnd.peer()::onReset);
    }
  }
}
