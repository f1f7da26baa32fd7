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
public final class OpeningTools {
  private final EventLoop loop;
  private final AccessRules access;
  private final Counters<Counter> counters;
  private final Timings timings;
  private final long timeoutNs;
  private final @Nullable TlsIdentity outerTls;
  private final @Nullable ProofVerifier verifier;
  private final CryptoThreads crypto;
  private final SecureRandom nonces = new SecureRandom();
  private final TlsBuffers tlsBuffers;

  /// @param verifier null if links have to prove nothing
  public OpeningTools(
      ShardIo io,
      RelaySettings settings,
      AccessRules access,
      @Nullable ProofVerifier verifier,
      CryptoThreads crypto,
      Counters<Counter> counters,
      Timings timings) {
    this.loop = io.loop();
    this.access = access;
    this.counters = counters;
    this.timings = timings;
    this.timeoutNs = settings.timeouts().handshake().toNanos();
    this.outerTls = settings.listen().outerTls();
    this.verifier = verifier;
    this.crypto = crypto;
    this.tlsBuffers = new TlsBuffers(io.syscalls());
  }

  AccessRules access() {
    return access;
  }

  Counters<Counter> counters() {
    return counters;
  }

  /// The time that a link has until its announce is accepted.
  long timeoutNs() {
    return timeoutNs;
  }

  void recordHandshake(long durationNs) {
    timings.get(ShardTiming.HANDSHAKE).record(durationNs);
  }

  // ---- outer TLS

  /// Whether links have outer TLS.
  boolean hasOuterTls() {
    return outerTls != null;
  }

  /// Whether links have a handshake that takes work: outer TLS or a proof. Any thread.
  public boolean hasHandshake() {
    return outerTls != null || verifier != null;
  }

  /// The outer TLS of a new link, or null if the relay has none.
  ///
  /// @param onProgress is run on the shard's thread when another thread has done its part
  @Nullable OuterTls newOuterTls(Runnable onProgress) {
    return outerTls == null
        ? null
        : new OuterTls(outerTls.current(), verifier != null, crypto, loop, onProgress);
  }

  /// The buffers that the outer TLS of all links of the shard passes through.
  ///
  /// @throws IllegalStateException on another thread, also without assertions: the bytes of one
  ///   link could reach another
  TlsBuffers tlsBuffers() {
    if (!loop.isCurrentThread()) {
      throw new IllegalStateException("TLS buffers used outside their shard's thread");
    }
    return tlsBuffers;
  }

  // ---- proof

  /// The challenge that the link has to answer, or null if the relay demands no proof.
  @Nullable Challenge newChallenge(Link link, Announce announce) {
    return verifier == null ? null : new Challenge(link, announce, nonces, verifier, crypto, loop);
  }
}
