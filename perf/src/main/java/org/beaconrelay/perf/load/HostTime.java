package org.beaconrelay.perf.load;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.stream.Stream;

/// The time of all cores of this host since its start, in the ticks of /proc/stat.
///
/// @param stolenTicks while a hypervisor ran other machines instead
record HostTime(long ticks, long stolenTicks) {
  /// The last column that is not part of another one: see proc_stat(5).
  private static final int STEAL = 7;

  static HostTime read() throws IOException {
    String all = Files.readAllLines(Path.of("/proc/stat")).getFirst();
    long[] columns =
        Stream.of(all.split(" +", -1))
            .skip(1)
            .limit(STEAL + 1)
            .mapToLong(Long::parseLong)
            .toArray();
    return new HostTime(Arrays.stream(columns).sum(), columns[STEAL]);
  }

  double stolenShareSince(HostTime before) {
    return (stolenTicks - before.stolenTicks) / (double) Math.max(1, ticks - before.ticks);
  }
}
