package org.beaconrelay.server.link;

/// The open pairs of a bridge CA, and their bytes per second in the last two to four seconds.
///
/// @param pseudonym see [CaPseudonyms]; [#SEVERAL] for a sum over bridge CAs
public record CaTraffic(
    long pseudonym, int pairs, double toBrokerPerSecond, double toBridgePerSecond) {
  /// Less than every pseudonym.
  public static final long SEVERAL = -1;

  public static final CaTraffic NONE = new CaTraffic(SEVERAL, 0, 0, 0);

  /// The sum, under the pseudonym of this one.
  public CaTraffic plus(CaTraffic other) {
    return new CaTraffic(
        pseudonym,
        pairs + other.pairs,
        toBrokerPerSecond + other.toBrokerPerSecond,
        toBridgePerSecond + other.toBridgePerSecond);
  }

  /// In both directions together.
  public double bytesPerSecond() {
    return toBrokerPerSecond + toBridgePerSecond;
  }
}
