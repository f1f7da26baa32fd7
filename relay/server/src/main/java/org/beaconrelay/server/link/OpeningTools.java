package org.beaconrelay.server.link;

import java.security.SecureRandom;
import org.beaconrelay.protocol.Announce;
import org.beaconrelay.server.metrics.Counter;
import org.beaconrelay.server.metrics.Counters;
import org.beaconrelay.server.metrics.ShardTiming;
import org.beaconrelay.server.metrics.Timings;
import org.beaconrelay.server.proof.ProofVerifier;
import org.beaconrelay.server.settings.RelaySettings;
import org.beaconrelay.server.settings.TlsIdentity;
import org.beaconrelay.server.transport.CryptoThreads;
import org.beaconrelay.server.transport.EventLoop;
import org.beaconrelay.server.transport.OuterTls;
import org.beaconrelay.server.transport.TlsBuffers;
import org.jspecify.annotations.Nullable;

/// The objects that the links of a shard need until their announce is accepted.
///
/// **Thread:** shard-confined, except the constructor.
///
/// @param verifier null if links have to prove nothing
public record OpeningTools(
    EventLoop loop,
    RelaySettings settings,
    AccessRules access,
    @Nullable ProofVerifier verifier,
    CryptoThreads crypto,
    Counters<Counter> counters,
    Timings timings,
    SecureRandom nonces,
    TlsBuffers tlsBuffers) {
  /// The time that a link has until its announce is accepted.
  long timeoutNs() {
    return settings.timeouts().handshake().toNanos();
  }

  void recordHandshake(long durationNs) {
    timings.get(ShardTiming.HANDSHAKE).record(durationNs);
  }

  // ---- outer TLS

  /// Whether links have outer TLS.
  boolean hasOuterTls() {
    return settings.listen().outerTls() != null;
  }

  /// Whether links have a handshake that takes work: outer TLS or a proof. Any thread.
  public boolean hasHandshake() {
    return hasOuterTls() || verifier != null;
  }

  /// The outer TLS of a new link, or null if the relay has none.
  ///
  /// @param onProgress is run on the shard's thread when another thread has done its part
  @Nullable OuterTls newOuterTls(Runnable onProgress) {
    TlsIdentity outerTls = settings.listen().outerTls();
    return outerTls == null
        ? null
        : new OuterTls(outerTls.current(), verifier != null, crypto, loop, onProgress);
  }

  /// The buffers that the outer TLS of all links of the shard passes through.
  ///
  /// @throws IllegalStateException on another thread, also without assertions: the bytes of one
  ///   link could reach another
  @Override
  public TlsBuffers tlsBuffers() {
    if (!loop.isCurrentThread()) {
      throw new IllegalStateException("TLS buffers used outside their shard's thread");
    }
    return tlsBuffers;
  }

  // ---- proof

  /// The challenge that the link has to answer, or null if the relay demands no proof.
  @Nullable Challenge newChallenge(Link link, Announce announce) {
    return verifier == null ? null : new Challenge(link, announce, verifier, this);
  }
}
