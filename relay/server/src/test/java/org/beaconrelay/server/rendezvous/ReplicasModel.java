package org.beaconrelay.server.rendezvous;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Random;
import java.util.Set;
import org.beaconrelay.protocol.BridgeTag;
import org.beaconrelay.protocol.InfoHash;
import org.beaconrelay.protocol.Role;
import org.jspecify.annotations.Nullable;

/// Several replicas on a network that delays and loses messages, splits and heals, in virtual time.
/// Links arrive, leave and are paired by the real tables; replicas die and start again.
final class ReplicasModel {
  private static final int INFO_HASHES = 6;
  private static final int ANSWER_MS = 1_000;
  private static final int RETRY_MS = 1_000;
  private static final int PAUSE_MS = 900;

  /// How long a replica takes to notice that another is gone, at most.
  private static final int NOTICE_MS = 3_000;

  private record Event(long atMs, long number, Runnable action) implements Comparable<Event> {
    @Override
    public int compareTo(Event other) {
      return atMs == other.atMs
          ? Long.compare(number, other.number)
          : Long.compare(atMs, other.atMs);
    }
  }

  /// A link, seen by the replica that holds it.
  private final class Link implements Waiter {
    private final Node node;
    private final WaitingEntry place;
    private final BridgeTag tag;
    private final long sinceMs = nowMs;
    private boolean open = true;
    private @Nullable Link counterpart;

    Link(Node node, Role role, int infoHash, BridgeTag tag) {
      this.tag = tag;
      this.node = node;
      this.place = new WaitingEntry(role, new InfoHash(infoHash, 0, 0, 0), tag, infoHash, this);
    }

    @Override
    public Liveness liveness() {
      return open ? Liveness.ALIVE : Liveness.GONE;
    }

    boolean waits() {
      return open && counterpart == null;
    }
  }

  /// A bridge link, seen by another replica.
  private final class Remote implements RemoteWaiter {
    private final Link link;
    private final Stream stream;
    private final WaitingEntry place;
    private boolean withdrawn;

    Remote(Link link, Stream stream) {
      this.link = link;
      this.stream = stream;
      this.place =
          new WaitingEntry(
              Role.BRIDGE, link.place.infoHash(), link.tag, link.place.slotHash(), this);
    }

    @Override
    public Liveness liveness() {
      return nowMs < stream.pausedUntilMs ? Liveness.GONE : Liveness.ALIVE;
    }

    @Override
    public long sinceNs() {
      return link.sinceMs;
    }

    @Override
    public boolean isWithdrawn() {
      return withdrawn;
    }
  }

  /// The connection on which one replica tells another of its bridge links.
  private final class Stream {
    private final Node from;
    private final Node to;
    private final Map<Link, Remote> known = new HashMap<>();
    private boolean open = true;
    private long lastMs;
    private long pausedUntilMs;

    Stream(Node from, Node to) {
      this.from = from;
      this.to = to;
      from.links.stream().filter(Link::waits).forEach(link -> tell(link, true));
    }

    void tell(Link link, boolean offered) {
      if (link.place.role() == Role.BROKER) {
        return;
      }
      lastMs = Math.max(lastMs, nowMs + delayMs());
      at(
          lastMs,
          () -> {
            if (open && to.up && isConnected(from, to)) {
              receive(link, offered);
            }
          });
    }

    private void receive(Link link, boolean offered) {
      if (offered) {
        Remote remote = new Remote(link, this);
        if (known.putIfAbsent(link, remote) == null) {
          to.remote.add(remote.place);
        }
        return;
      }
      Remote remote = known.remove(link);
      if (remote != null) {
        forget(remote);
      }
    }

    private void forget(Remote remote) {
      remote.withdrawn = true;
      to.remote.remove(remote.place);
    }

    void close() {
      open = false;
      known.values().forEach(this::forget);
      known.clear();
    }
  }

  /// A replica.
  private final class Node implements RemoteRendezvous.Hops {
    private final Rendezvous local = new Rendezvous(1_000, 1_000, () -> 0);
    private final RemoteRendezvous remote = new RemoteRendezvous(local, this);
    private final Set<Link> links = new HashSet<>();
    private boolean up = true;

    void arrive(Role role, int infoHash) {
      arrive(
          role, infoHash, random.nextBoolean() ? BridgeTag.NONE : BridgeTag.of(random.nextInt(3)));
    }

    void arrive(Role role, int infoHash, BridgeTag tag) {
      Link link = new Link(this, role, infoHash, tag);
      links.add(link);
      announce(link);
    }

    void announce(Link link) {
      switch (local.announce(link.place)) {
        case MatchResult.Paired(WaitingEntry found) -> join(link, (Link) found.waiter());
        case MatchResult.Waiting _ -> {
          if (link.place.role() == Role.BROKER) {
            remote.match(link.place);
          } else {
            tell(link, true);
          }
        }
        case MatchResult.Rejected _ -> throw new AssertionError("nothing is rejected here");
      }
    }

    void tell(Link link, boolean offered) {
      streams.stream()
          .filter(stream -> stream.open && stream.from == this)
          .forEach(stream -> stream.tell(link, offered));
    }

    /// A link ends, or no longer waits.
    void withdraw(Link link) {
      local.withdraw(link.place);
      tell(link, false);
    }

    void close(Link link) {
      if (link.open) {
        link.open = false;
        links.remove(link);
        withdraw(link);
      }
    }

    @Override
    public void open(WaitingEntry brokerPlace, WaitingEntry bridgePlace) {
      Link broker = (Link) brokerPlace.waiter();
      Remote bridge = (Remote) bridgePlace.waiter();
      Link target = bridge.link;
      boolean[] answered = {false};
      at(
          nowMs + delayMs(),
          () -> {
            if (!isConnected(this, target.node)) {
              return;
            }
            boolean paired = target.node.up && target.waits() && target.place.isWaiting();
            if (paired) {
              target.counterpart = broker; // the endpoint has received PAIRED
              target.node.withdraw(target);
            }
            at(nowMs + delayMs(), () -> answer(broker, target, paired, answered));
          });
      at(
          nowMs + ANSWER_MS,
          () -> {
            if (answered[0]) {
              return;
            }
            answered[0] = true;
            reset(target, broker);
            if (up) {
              bridge.stream.pausedUntilMs = nowMs + PAUSE_MS;
              remote.putBack(bridge.place);
              resume(broker);
            }
          });
    }

    private void answer(Link broker, Link target, boolean paired, boolean[] answered) {
      if (answered[0] || !up || !isConnected(this, target.node)) {
        return;
      }
      answered[0] = true;
      if (!paired) {
        resume(broker);
      } else if (broker.waits() && target.open) {
        broker.counterpart = target;
        pairs++;
      } else {
        reset(target, broker);
        if (broker.waits()) { // the replica of the bridge has died since it sent the answer
          close(broker);
          reconnect(broker);
        }
      }
    }

    private void resume(Link broker) {
      if (broker.waits()) {
        announce(broker);
      }
    }

    @Override
    public void retryLater() {
      at(
          nowMs + RETRY_MS,
          () -> {
            if (up) {
              remote.retry();
            }
          });
    }
  }

  private final Random random;
  private final List<Node> nodes = new ArrayList<>();
  private final List<Stream> streams = new ArrayList<>();
  private final PriorityQueue<Event> events = new PriorityQueue<>();
  private final Set<Node> cutOff = new HashSet<>();
  private final int maxDelayMs;
  private long nowMs;
  private long number;
  private int pairs;

  ReplicasModel(Random random) {
    this(random, 2 + random.nextInt(4));
  }

  ReplicasModel(Random random, int count) {
    this.random = random;
    this.maxDelayMs = 1 + random.nextInt(200);
    for (int i = 0; i < count; i++) {
      nodes.add(new Node());
    }
    connect();
  }

  private long delayMs() {
    return random.nextInt(maxDelayMs);
  }

  private void at(long atMs, Runnable action) {
    events.add(new Event(atMs, number++, action));
  }

  private boolean isConnected(Node one, Node other) {
    return cutOff.contains(one) == cutOff.contains(other);
  }

  private void join(Link one, Link other) {
    require(one.waits() && other.waits(), "a link is paired twice");
    one.counterpart = other;
    other.counterpart = one;
    one.node.withdraw(one);
    other.node.withdraw(other);
    pairs++;
  }

  /// A hop ends: the bridge link that was paired with it is reset, and its endpoint connects again.
  private void reset(Link bridge, Link broker) {
    if (bridge.counterpart == broker && bridge.open) {
      bridge.node.close(bridge);
      reconnect(bridge);
    }
  }

  private void reconnect(Link link) {
    int infoHash = (int) link.place.infoHash().word0();
    at(nowMs + delayMs(), () -> anyNode().arrive(link.place.role(), infoHash, link.tag));
  }

  private Node anyNode() {
    List<Node> up = nodes.stream().filter(node -> node.up).toList();
    return up.get(random.nextInt(up.size()));
  }

  /// Every replica connects to every other that it can reach.
  private void connect() {
    for (Node from : nodes) {
      for (Node to : nodes) {
        boolean isOpen =
            streams.stream()
                .anyMatch(stream -> stream.open && stream.from == from && stream.to == to);
        if (from != to && from.up && to.up && !isOpen && isConnected(from, to)) {
          streams.add(new Stream(from, to));
        }
      }
    }
  }

  private void closeStreams() {
    for (Stream stream : List.copyOf(streams)) {
      if (!stream.from.up || !stream.to.up || !isConnected(stream.from, stream.to)) {
        at(nowMs + random.nextInt(NOTICE_MS), stream::close);
      }
    }
  }

  private void kill(Node node) {
    node.up = false;
    closeStreams();
    for (Link link : List.copyOf(node.links)) {
      link.open = false;
      Link counterpart = link.counterpart;
      if (counterpart != null && counterpart.open && counterpart.counterpart == link) {
        counterpart.node.close(counterpart);
        reconnect(counterpart);
      }
      reconnect(link);
    }
    node.links.clear();
    nodes.remove(node);
    nodes.add(new Node()); // a new process
  }

  private void step() {
    switch (random.nextInt(40)) {
      case 0 -> kill(anyNode());
      case 1 -> {
        cutOff.add(anyNode());
        closeStreams();
      }
      case 2, 3 -> cutOff.clear();
      case 4, 5, 6, 7, 8 -> {
        Node node = anyNode();
        node.links.stream().filter(Link::waits).findAny().ifPresent(node::close);
      }
      default -> {
        int infoHash = random.nextInt(INFO_HASHES);
        anyNode().arrive(random.nextBoolean() ? Role.BRIDGE : Role.BROKER, infoHash);
        if (random.nextInt(3) == 0) { // the other side at the same instant
          anyNode().arrive(Role.BRIDGE, infoHash);
          anyNode().arrive(Role.BROKER, infoHash);
        }
      }
    }
    connect();
  }

  /// Runs random events, lets the network heal, and checks what is left.
  ///
  /// @return the number of pairs
  int run(int steps) {
    for (int i = 0; i < steps; i++) {
      at(random.nextInt(20 * steps), this::step);
    }
    runEvents();
    cutOff.clear();
    at(nowMs + 2L * NOTICE_MS, this::connect);
    runEvents();
    checkNoCounterpartsBothWait();
    checkPairs();
    return pairs;
  }

  /// Adds a waiting bridge link for each of many info_hashes, and then a broker link for each.
  ///
  /// @return the number of pairs
  int pairAll(int infoHashes) {
    for (Role role : List.of(Role.BRIDGE, Role.BROKER)) {
      for (int infoHash = 0; infoHash < infoHashes; infoHash++) {
        anyNode().arrive(role, infoHash, BridgeTag.NONE);
        if (infoHash % 1_000 == 0) {
          runEvents();
        }
      }
      runEvents();
    }
    return pairs;
  }

  private void runEvents() {
    while (!events.isEmpty()) {
      Event event = events.remove();
      nowMs = event.atMs();
      event.action().run();
    }
  }

  private void checkNoCounterpartsBothWait() {
    for (int infoHash = 0; infoHash < INFO_HASHES; infoHash++) {
      List<Link> waiting = new ArrayList<>();
      for (Node node : nodes) {
        for (Link link : node.links) {
          if (link.waits() && link.place.infoHash().word0() == infoHash) {
            require(link.place.isWaiting(), "a waiting link is in no table");
            waiting.add(link);
          }
        }
      }
      for (Link one : waiting) {
        require(
            waiting.stream().noneMatch(other -> mayMeet(one, other)),
            "a bridge and a broker wait for each other");
      }
    }
  }

  private static boolean mayMeet(Link broker, Link bridge) {
    return broker.place.role() == Role.BROKER
        && bridge.place.role() == Role.BRIDGE
        && (broker.tag.equals(BridgeTag.NONE) || broker.tag.value() == bridge.tag.value());
  }

  private void checkPairs() {
    for (Node node : nodes) {
      for (Link link : node.links) {
        Link counterpart = link.counterpart;
        require(counterpart == null || counterpart.counterpart == link, "half a pair is left");
        require(
            counterpart == null || mayMeet(link, counterpart) || mayMeet(counterpart, link),
            "a broker has a bridge that it did not ask for");
      }
    }
  }

  private static void require(boolean holds, String problem) {
    if (!holds) {
      throw new AssertionError(problem);
    }
  }
}
