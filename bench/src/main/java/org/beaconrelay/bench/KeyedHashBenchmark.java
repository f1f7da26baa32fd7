package org.beaconrelay.bench;

import org.beaconrelay.protocol.InfoHash;
import org.beaconrelay.server.rendezvous.KeyedHash;
import org.openjdk.jmh.annotations.Benchmark;

/// The keyed hash that assigns an info_hash to a shard.
///
/// Run: `bench/run KeyedHash`
public class KeyedHashBenchmark extends RelayRole {
  private final KeyedHash keyedHash = KeyedHash.random();
  private final InfoHash infoHash = new InfoHash(0x0123456789abcdefL, 2, 3, 4);

  @Benchmark
  public long hash() {
    return keyedHash.of(infoHash);
  }
}
