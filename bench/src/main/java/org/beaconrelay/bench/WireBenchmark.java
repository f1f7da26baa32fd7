package org.beaconrelay.bench;

import org.beaconrelay.protocol.Announce;
import org.beaconrelay.protocol.AnnounceCheck;
import org.beaconrelay.protocol.Frame;
import org.beaconrelay.protocol.InfoHash;
import org.beaconrelay.protocol.Role;
import org.openjdk.jmh.annotations.Benchmark;

/// Reading an announce, and writing a frame.
///
/// Run: `bench/run Wire`
public class WireBenchmark extends RelayRole {
  private final byte[] announce =
      Announce.of(Role.BRIDGE, new InfoHash(0x0123456789abcdefL, 2, 3, 4)).toBytes();
  private long pairId;

  @Benchmark
  public AnnounceCheck readAnnounce() {
    return AnnounceCheck.of(announce, announce.length);
  }

  @Benchmark
  public byte[] writePaired() {
    return new Frame.Paired(pairId++).toBytes();
  }
}
