package org.beaconrelay.server.rendezvous;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.beaconrelay.protocol.BridgeTag;
import org.beaconrelay.protocol.InfoHash;
import org.beaconrelay.protocol.Role;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The effect of a crowd of brokers on the others. [RendezvousModel] has the exact order.
final class BrokerTurnsTest {
  private static final InfoHash INFO_HASH = new InfoHash(1, 2, 3, 4);
  private static final BridgeTag TAG = BridgeTag.of(7);
  private static final long GREEDY = 1;
  private static final long MODEST = 2;

  private long nowNs;
  private final Rendezvous rendezvous = new Rendezvous(256, Integer.MAX_VALUE, () -> nowNs);
  private int systemCalls;

  private WaitingEntry waiting(long source, Liveness liveness) {
    return waiting(source, liveness, BridgeTag.NONE);
  }

  private WaitingEntry waiting(long source, Liveness liveness, BridgeTag tag) {
    Waiter waiter =
        new Waiter() {
          @Override
          public Liveness liveness() {
            systemCalls++;
            return liveness;
          }

          @Override
          public long source() {
            return source;
          }
        };
    WaitingEntry broker = new WaitingEntry(Role.BROKER, INFO_HASH, tag, 0, waiter);
    assertThat(rendezvous.announce(broker)).isEqualTo(new MatchResult.Waiting(null));
    return broker;
  }

  private WaitingEntry served() {
    WaitingEntry bridge = new WaitingEntry(Role.BRIDGE, INFO_HASH, TAG, 0, () -> Liveness.ALIVE);
    return ((MatchResult.Paired) rendezvous.announce(bridge)).counterpart();
  }

  @Test
  void aSourceThatKeepsAnnouncingGetsEverySecondBridge() {
    IntStream.range(0, 1_000).forEach(_ -> waiting(GREEDY, Liveness.ALIVE));
    List<WaitingEntry> modest =
        IntStream.range(0, 10).mapToObj(_ -> waiting(MODEST, Liveness.ALIVE)).toList();
    for (WaitingEntry expected : modest.reversed()) {
      WaitingEntry newest = waiting(GREEDY, Liveness.ALIVE);
      assertThat(served()).isSameAs(newest);
      assertThat(served()).isSameAs(expected);
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1})
  void aBrokerWhoseHopFailsKeepsItsTurn(int olderLinks) {
    IntStream.range(0, olderLinks).forEach(_ -> waiting(MODEST, Liveness.ALIVE));
    WaitingEntry modest = waiting(MODEST, Liveness.ALIVE);
    WaitingEntry greedy = waiting(GREEDY, Liveness.ALIVE);
    WaitingEntry remote = new WaitingEntry(Role.BRIDGE, INFO_HASH, TAG, 0, () -> Liveness.ALIVE);
    assertThat(rendezvous.takeBroker(remote)).isSameAs(modest);

    assertThat(rendezvous.announce(modest)).isEqualTo(new MatchResult.Waiting(null));

    assertThat(served()).isSameAs(modest);
    assertThat(served()).isSameAs(greedy);
  }

  @Test
  void suspectLinksDoNotBlockTheBrokersThatAskForATag() {
    IntStream.range(0, 1_000).forEach(_ -> waiting(GREEDY, Liveness.SUSPECT, TAG));
    WaitingEntry modest = waiting(MODEST, Liveness.ALIVE, TAG);
    IntStream.range(0, 1_000).forEach(_ -> waiting(GREEDY, Liveness.ALIVE));
    assertThat(List.of(served(), served(), served())).contains(modest);
  }

  @Test
  void aSearchAsksForFewOfManySuspectLinks() {
    List<WaitingEntry> suspects =
        IntStream.range(0, 10_000).mapToObj(source -> waiting(source, Liveness.SUSPECT)).toList();
    assertThat(served()).isSameAs(suspects.getFirst());
    assertThat(systemCalls).isEqualTo(BrokerTurns.MAX_SUSPECTS);
  }

  private Set<Integer> listed() {
    Set<Integer> tags = new HashSet<>();
    rendezvous.collectTags(
        new WaitingEntry(Role.BROKER, INFO_HASH, BridgeTag.LIST, 0, () -> Liveness.ALIVE), tags);
    return tags;
  }

  @Test
  void aListNamesABridgeWhileItServesAQueue() {
    IntStream.range(0, 100).forEach(_ -> waiting(MODEST, Liveness.ALIVE));
    assertThat(listed()).isEmpty();
    served();
    nowNs += BusyBridges.MEMORY_NS - 1;
    assertThat(listed()).containsExactly(TAG.value());
    nowNs++;
    assertThat(listed()).isEmpty();
  }

  @Test
  void nothingIsKeptOfAQueueThatHasEnded() {
    IntStream.range(0, 100).forEach(_ -> waiting(MODEST, Liveness.ALIVE));
    IntStream.range(0, 100).forEach(_ -> served());
    assertThat(listed()).isEmpty();
  }
}
