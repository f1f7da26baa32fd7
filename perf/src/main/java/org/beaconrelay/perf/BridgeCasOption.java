package org.beaconrelay.perf;

import org.beaconrelay.perf.pairs.RelayedPairs;
import picocli.CommandLine.Option;

/// The option `--bridge-cas` of the tools that open pairs.
public final class BridgeCasOption {
  private static final int MAX = 1000;

  @Option(
      names = "--bridge-cas",
      paramLabel = "N",
      description =
          "How many bridge CAs, and so info_hashes, share the pairs. Default: ${DEFAULT-VALUE}")
  private int count = RelayedPairs.TENANTS;

  /// @throws IllegalArgumentException if it is out of range
  public int count() {
    if (count < 1 || count > MAX) {
      throw new IllegalArgumentException(
          "--bridge-cas %d: write a number from 1 to %d".formatted(count, MAX));
    }
    return count;
  }
}
