package org.beaconrelay.server.proof;

import org.beaconrelay.protocol.InfoHash;
import org.beaconrelay.protocol.Proof;
import org.jspecify.annotations.Nullable;

/// The two certificates that an endpoint shows to prove its role, in DER and not verified.
///
/// **Thread:** any. The arrays must not be modified.
public final class ShownCertificates {
  private final byte[] ca;
  private final byte[] leaf;
  private final InfoHash infoHash;

  private ShownCertificates(byte[] ca, byte[] leaf) {
    this.ca = ca;
    this.leaf = leaf;
    this.infoHash = InfoHash.ofDer(ca);
  }

  public static ShownCertificates of(Proof proof) {
    return new ShownCertificates(proof.ca(), proof.leaf());
  }

  /// The certificates of a TLS client that has shown its own certificate and the bridge CA's.
  ///
  /// @param chain the client's own certificate first
  /// @return null if it has shown others, or none
  public static @Nullable ShownCertificates of(byte[][] chain) {
    return chain.length == 2 ? new ShownCertificates(chain[1], chain[0]) : null;
  }

  /// Whether this is the CA that the info_hash stands for.
  public boolean areOf(InfoHash announced) {
    return infoHash.equals(announced);
  }

  InfoHash infoHash() {
    return infoHash;
  }

  byte[] ca() {
    return ca;
  }

  byte[] leaf() {
    return leaf;
  }
}
