package org.beaconrelay.bench;

import java.util.SplittableRandom;
import org.beaconrelay.protocol.BridgeTag;
import org.beaconrelay.protocol.InfoHash;
import org.beaconrelay.protocol.Role;
import org.beaconrelay.server.rendezvous.KeyedHash;
import org.beaconrelay.server.rendezvous.Liveness;
import org.beaconrelay.server.rendezvous.MatchResult;
import org.beaconrelay.server.rendezvous.Rendezvous;
import org.beaconrelay.server.rendezvous.WaitingEntry;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Setup;

/// Pairing two announces, and withdrawing one, while many other links wait. Includes hashing.
///
/// Run: `bench/run Rendezvous`
public class RendezvousBenchmark extends RelayRole {
  private static final int INPUTS = 1024;

  @Param({"1", "1000", "1000000"})
  private int waitingLinks;

  private final KeyedHash keyedHash = KeyedHash.random();
  private final SplittableRandom random = new SplittableRandom(1);
  private final Rendezvous rendezvous = new Rendezvous(256, 256, System::nanoTime);
  private final InfoHash[] inputs = new InfoHash[INPUTS];
  private int next;

  @Setup
  public void park() {
    for (int i = 0; i < waitingLinks; i++) {
      rendezvous.announce(link(Role.BRIDGE, randomHash()));
    }
    for (int i = 0; i < INPUTS; i++) {
      inputs[i] = randomHash();
    }
  }

  @Benchmark
  public MatchResult pair() {
    InfoHash infoHash = inputs[next++ & (INPUTS - 1)];
    rendezvous.announce(link(Role.BRIDGE, infoHash));
    return rendezvous.announce(link(Role.BROKER, infoHash));
  }

  @Benchmark
  public int withdraw() {
    WaitingEntry link = link(Role.BRIDGE, inputs[next++ & (INPUTS - 1)]);
    rendezvous.announce(link);
    rendezvous.withdraw(link);
    return rendezvous.waitingCount();
  }

  private WaitingEntry link(Role role, InfoHash infoHash) {
    return new WaitingEntry(
        role, infoHash, BridgeTag.NONE, keyedHash.of(infoHash), () -> Liveness.ALIVE);
  }

  private InfoHash randomHash() {
    return new InfoHash(random.nextLong(), random.nextLong(), random.nextLong(), random.nextLong());
  }
}
