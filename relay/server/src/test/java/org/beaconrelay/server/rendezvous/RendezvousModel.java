package org.beaconrelay.server.rendezvous;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.IntUnaryOperator;
import org.beaconrelay.protocol.BridgeTag;
import org.beaconrelay.protocol.InfoHash;
import org.beaconrelay.protocol.RejectReason;
import org.beaconrelay.protocol.Role;
import org.jspecify.annotations.Nullable;

/// Compares a [Rendezvous] with a simple model of docs/protocol.md, section 5, after each of a
/// series of events.
final class RendezvousModel {
  private static final int INFO_HASHES = 60;

  /// A small number, which causes collisions and entries at the end of the table.
  private static final long[] HASHES = {0, 1, 63, 127, 64, 0x1_0000_0000L};

  /// A link that has announced.
  private static final class Endpoint implements Waiter {
    private final WaitingEntry link;
    private final BridgeTag tag;
    private final long source;
    private Liveness liveness = Liveness.ALIVE;

    Endpoint(Role role, int infoHash, BridgeTag tag, long source) {
      this.source = source;
      this.tag = tag;
      this.link =
          new WaitingEntry(
              role, new InfoHash(infoHash, 0, 0, 0), tag, HASHES[infoHash % HASHES.length], this);
    }

    @Override
    public Liveness liveness() {
      return liveness;
    }

    @Override
    public long source() {
      return source;
    }

    Turn turn() {
      return new Turn(link.infoHash(), tag, source);
    }
  }

  /// The broker links that share a turn.
  private record Turn(InfoHash infoHash, BridgeTag tag, long source) {}

  private final IntUnaryOperator below;
  private final int infoHashes;
  private final int maxBridges;
  private final int maxBrokers;
  private final Rendezvous rendezvous;

  /// So fast that no bridge counts as busy.
  private long nowNs;

  /// The waiting links by info_hash, oldest first.
  private final List<List<Endpoint>> waiting = new ArrayList<>();

  /// The next one first.
  private final List<Turn> turns = new ArrayList<>();

  /// Some links that no longer wait.
  private final List<Endpoint> past = new ArrayList<>();

  private boolean draining;

  /// @param below returns a number from 0 to its argument - 1
  RendezvousModel(IntUnaryOperator below) {
    this.below = below;
    this.infoHashes = below.applyAsInt(2) == 0 ? INFO_HASHES : 2;
    this.maxBridges = 1 + below.applyAsInt(4);
    this.maxBrokers = below.applyAsInt(2) == 0 ? maxBridges : Integer.MAX_VALUE;
    this.rendezvous = new Rendezvous(maxBridges, maxBrokers, () -> nowNs += BusyBridges.MEMORY_NS);
    for (int i = 0; i < INFO_HASHES; i++) {
      waiting.add(new ArrayList<>());
    }
  }

  /// Runs one event.
  void step() {
    switch (below.applyAsInt(20)) {
      case 0 -> {
        if (below.applyAsInt(20) == 0) {
          drain();
        }
      }
      case 1, 2, 3 -> withdraw();
      case 4, 5, 6, 7 -> age();
      default -> announce();
    }
    check();
  }

  private void announce() {
    int infoHash = below.applyAsInt(infoHashes);
    Endpoint arriving =
        new Endpoint(
            below.applyAsInt(5) < 2 ? Role.BRIDGE : Role.BROKER,
            infoHash,
            below.applyAsInt(2) == 0 ? BridgeTag.NONE : BridgeTag.of(below.applyAsInt(3)),
            below.applyAsInt(3) - 1);
    List<Endpoint> there = waiting.get(infoHash);
    MatchResult outcome = rendezvous.announce(arriving.link);
    if (draining) {
      require(outcome.equals(new MatchResult.Rejected(RejectReason.DRAINING)), outcome);
      return;
    }
    boolean isBridge = arriving.link.role() == Role.BRIDGE;
    Endpoint counterpart =
        firstThatMayBePaired(
            there.reversed().stream()
                .filter(other -> mayMeet(arriving, other) || mayMeet(other, arriving))
                .sorted(
                    Comparator.comparingInt(other -> isBridge ? turns.indexOf(other.turn()) : 0))
                .toList());
    if (counterpart != null) {
      require(outcome.equals(new MatchResult.Paired(counterpart.link)), outcome);
      there.remove(counterpart);
      past.add(counterpart);
      if (isBridge) {
        turns.remove(counterpart.turn());
        turns.add(counterpart.turn());
      }
      return;
    }
    List<Endpoint> ofRole =
        there.stream().filter(other -> other.link.role() == arriving.link.role()).toList();
    Endpoint displaced =
        ofRole.size() < (isBridge ? maxBridges : maxBrokers) ? null : ofRole.getFirst();
    there.remove(displaced);
    require(
        outcome.equals(new MatchResult.Waiting(displaced == null ? null : displaced.link)),
        outcome);
    if (displaced != null) {
      past.add(displaced);
    }
    forgetUnusedTurns();
    if (!isBridge && !turns.contains(arriving.turn())) {
      turns.add(arriving.turn());
    }
    there.add(arriving);
    checkList(arriving.link, there);
  }

  private void forgetUnusedTurns() {
    turns.removeIf(
        turn ->
            waiting.get((int) turn.infoHash().word0()).stream()
                .noneMatch(each -> each.link.role() == Role.BROKER && each.turn().equals(turn)));
  }

  private static boolean mayMeet(Endpoint broker, Endpoint bridge) {
    return broker.link.role() == Role.BROKER
        && bridge.link.role() == Role.BRIDGE
        && (broker.tag.equals(BridgeTag.NONE) || broker.tag.value() == bridge.tag.value());
  }

  private void checkList(WaitingEntry key, List<Endpoint> there) {
    Set<Integer> listed = new HashSet<>();
    rendezvous.collectTags(key, listed);
    Set<Integer> expected = new HashSet<>();
    there.stream()
        .filter(each -> each.link.role() == Role.BRIDGE && each.liveness != Liveness.GONE)
        .forEach(bridge -> expected.add(bridge.tag.value()));
    require(listed.equals(expected), listed);
  }

  private static @Nullable Endpoint firstThatMayBePaired(List<Endpoint> there) {
    for (Liveness wanted : List.of(Liveness.ALIVE, Liveness.SUSPECT)) {
      for (Endpoint endpoint : there) {
        if (endpoint.liveness == wanted) {
          return endpoint;
        }
      }
    }
    return null;
  }

  private @Nullable Endpoint anyEndpoint() {
    List<Endpoint> there = waiting.get(below.applyAsInt(infoHashes));
    return there.isEmpty() ? null : there.get(below.applyAsInt(there.size()));
  }

  private void withdraw() {
    if (!past.isEmpty() && below.applyAsInt(4) == 0) {
      rendezvous.withdraw(past.get(below.applyAsInt(past.size())).link); // nothing happens
      return;
    }
    Endpoint endpoint = anyEndpoint();
    if (endpoint != null) {
      rendezvous.withdraw(endpoint.link);
      waiting.forEach(there -> there.remove(endpoint));
      past.add(endpoint);
    }
  }

  /// Changes the liveness of a link.
  private void age() {
    Endpoint endpoint = anyEndpoint();
    if (endpoint != null) {
      endpoint.liveness = Liveness.values()[below.applyAsInt(Liveness.values().length)];
    }
  }

  private void drain() {
    Set<WaitingEntry> expected = new HashSet<>();
    for (List<Endpoint> there : waiting) {
      there.forEach(endpoint -> expected.add(endpoint.link));
      past.addAll(there);
      there.clear();
    }
    rendezvous.drain();
    require(rendezvous.waitingCount() == expected.size(), rendezvous.waitingCount());
    expected.forEach(rendezvous::withdraw);
    draining = true;
  }

  private void check() {
    int count = waiting.stream().mapToInt(List::size).sum();
    require(rendezvous.waitingCount() == count, rendezvous.waitingCount());
    for (List<Endpoint> there : waiting) {
      require(there.stream().allMatch(endpoint -> endpoint.link.isWaiting()), "left out");
    }
    require(past.stream().noneMatch(endpoint -> endpoint.link.isWaiting()), "still waiting");
    while (past.size() > INFO_HASHES) {
      past.removeFirst();
    }
  }

  private static void require(boolean holds, Object instead) {
    if (!holds) {
      throw new AssertionError("violates the protocol: " + instead);
    }
  }
}
