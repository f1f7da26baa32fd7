package org.beaconrelay.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicLong;
import org.beaconrelay.protocol.InfoHash;
import org.beaconrelay.protocol.Role;
import org.beaconrelay.server.link.LinkRecord;
import org.beaconrelay.server.metrics.Counter;
import org.beaconrelay.testing.InfoHashes;
import org.beaconrelay.testing.Seeded;
import org.beaconrelay.testing.TestLink;
import org.beaconrelay.testing.TestPair;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/// Two replicas with eight loops each, while pairs open, move and close all the time.
@Tag("slow")
@ExtendWith(Seeded.class)
final class ChurnIT {
  private static final Duration PATIENCE = Duration.ofSeconds(60);
  private static final int CALLERS = 6;

  private final AtomicLong verifiedBytes = new AtomicLong();
  private final AtomicLong completed = new AtomicLong();
  private volatile boolean isEnding;

  private static LinkedRelays start() throws Exception {
    return LinkedRelays.start(
        settings -> {
          settings.eventLoops = 8;
          settings.announceRatePerAddress = Integer.MAX_VALUE;
        });
  }

  /// Opens one pair after the other, half of them across the replicas, until that fails.
  private FutureTask<Boolean> startCaller(LinkedRelays relays, long seed) {
    Random random = new Random(seed);
    InfoHash infoHash = InfoHashes.random();
    FutureTask<Boolean> caller =
        new FutureTask<>(
            () -> {
              try {
                while (!isEnding) {
                  call(relays, random, infoHash);
                }
                return true;
              } catch (IOException e) {
                if (!isEnding) {
                  throw e;
                }
                return false;
              }
            });
    Thread.ofPlatform().start(caller);
    return caller;
  }

  private void call(LinkedRelays relays, Random random, InfoHash infoHash) throws Exception {
    TestRelay ofBroker = random.nextBoolean() ? relays.one() : relays.other();
    try (TestLink broker = ofBroker.announce(Role.BROKER, infoHash)) {
      broker.awaitWaiting();
      try (TestLink bridge = relays.one().announce(Role.BRIDGE, infoHash)) {
        bridge.awaitPaired();
        broker.awaitPaired();
        byte[] bytes = new byte[1 + random.nextInt(30_000)];
        random.nextBytes(bytes);
        broker.send(bytes);
        assertThat(Arrays.equals(bridge.receive(bytes.length), bytes)).isTrue();
        verifiedBytes.addAndGet(bytes.length);
        completed.incrementAndGet();
      }
    }
  }

  private List<FutureTask<Boolean>> startCallers(LinkedRelays relays, Random random) {
    return random.longs(CALLERS).mapToObj(seed -> startCaller(relays, seed)).toList();
  }

  private void auditUntil(LinkedRelays relays, int pairs, List<FutureTask<Boolean>> callers)
      throws Exception {
    while (completed.get() < pairs && callers.stream().noneMatch(FutureTask::isDone)) {
      for (TestRelay relay : List.of(relays.one(), relays.other())) {
        assertThat(relay.relay().census(PATIENCE).faults()).isEmpty();
        // Links from different addresses can have the same port.
        List<String> sockets = new ArrayList<>();
        relay
            .relay()
            .forEachLink(PATIENCE, link -> sockets.add(link.source() + " " + link.destination()));
        assertThat(sockets).doesNotHaveDuplicates();
      }
    }
  }

  @Test
  void aDrainAccountsForEveryByte(Random random) throws Exception {
    try (LinkedRelays relays = start()) {
      Relay relay = relays.one().relay();
      List<TestPair> bulk = new ArrayList<>();
      List<Flood> floods = new ArrayList<>();
      for (int i = 0; i < 3; i++) {
        bulk.add(relays.one().pair());
        floods.add(new Flood(bulk.getLast().broker(), bulk.getLast().bridge()));
      }
      List<FutureTask<Boolean>> callers = startCallers(relays, random);
      auditUntil(relays, 1_000, callers);

      FutureTask<Boolean> drained = new FutureTask<>(relay::drain);
      isEnding = true;
      Thread.ofPlatform().start(drained);
      for (FutureTask<Boolean> caller : callers) {
        caller.get();
      }
      for (int i = 0; i < floods.size(); i++) {
        verifiedBytes.addAndGet(floods.get(i).finish());
        bulk.get(i).close();
      }
      assertThat(drained.get()).isTrue();
      List<LinkRecord> records = relays.one().awaitRecords((int) relay.count(Counter.LINKS_OPENED));
      assertThat(relay.count(Counter.BYTES_TO_BRIDGE))
          .isEqualTo(verifiedBytes.get())
          .isEqualTo(
              records.stream()
                  .filter(link -> link.role() == Role.BRIDGE)
                  .mapToLong(LinkRecord::bytesTo)
                  .sum());
    }
  }

  /// Closing the relays checks that no link, pair or descriptor is left.
  @Test
  void aStopFindsTheLinksThatAreOnTheirWay(Random random) throws Exception {
    for (int round = 0; round < 10; round++) {
      isEnding = false;
      completed.set(0);
      try (LinkedRelays relays = start()) {
        List<FutureTask<Boolean>> callers = startCallers(relays, random);
        auditUntil(relays, 50, callers);
        isEnding = true;
        relays.one().stop();
        relays.other().stop();
        assertThat(relays.one().relay().openLinks() + relays.other().relay().openLinks()).isZero();
        for (FutureTask<Boolean> caller : callers) {
          caller.get();
        }
      }
    }
  }
}
