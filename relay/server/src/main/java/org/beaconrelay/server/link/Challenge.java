package org.beaconrelay.server.link;

import java.util.Arrays;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.beaconrelay.protocol.Announce;
import org.beaconrelay.protocol.Frame;
import org.beaconrelay.protocol.Proof;
import org.beaconrelay.protocol.ProofCheck;
import org.beaconrelay.server.proof.ProofVerdict;
import org.beaconrelay.server.proof.ProofVerifier;
import org.beaconrelay.server.proof.ShownCertificates;
import org.beaconrelay.server.proof.VerifiedCertificates;
import org.beaconrelay.server.transport.AnnounceReader;
import org.beaconrelay.server.transport.ProofReader;
import org.jspecify.annotations.Nullable;

/// The check that a link has a certificate for its role (docs/protocol.md, section 7): by the
/// certificates of its outer TLS, or by the answer to a challenge. It is discarded before the link
/// waits.
///
/// **Thread:** shard-confined; the proof is verified on another thread.
final class Challenge {
  private final Link link;
  private final Announce announce;
  private final ProofVerifier verifier;
  private final OpeningTools tools;
  private final ProofReader reader = new ProofReader();

  /// Null until it is asked for. Most links prove their role in the outer TLS, and need none.
  private byte @Nullable [] nonce;

  /// Read by the crypto thread while the shard may write it.
  private volatile boolean ended;

  Challenge(Link link, Announce announce, ProofVerifier verifier, OpeningTools tools) {
    this.link = link;
    this.announce = announce;
    this.verifier = verifier;
    this.tools = tools;
  }

  /// Draws the nonce, and returns it behind a CHALLENGE frame.
  byte[] ask() {
    nonce = new byte[Proof.NONCE_LENGTH];
    tools.nonces().nextBytes(nonce);
    byte[] bytes = Arrays.copyOf(new Frame.Challenge().toBytes(), Frame.LENGTH + nonce.length);
    System.arraycopy(nonce, 0, bytes, Frame.LENGTH, nonce.length);
    return bytes;
  }

  /// Reads the available bytes of the proof; see [ProofReader#read].
  @Nullable ProofCheck read(AnnounceReader.Source source) {
    return reader.read(source);
  }

  /// Verifies a proof on another thread.
  ///
  /// @param binding see [Proof#binding]; empty on a plain link
  /// @param onVerdict runs on the shard's thread; its argument means nothing after [#end]
  void verify(Proof proof, byte[] binding, Consumer<ProofVerdict> onVerdict) {
    byte[] signedBytes =
        Proof.signedBytes(
            announce.role(), announce.infoHash(), Objects.requireNonNull(nonce), binding);
    VerifiedCertificates.Entry entry = enter(ShownCertificates.of(proof));
    verify(
        () -> verifier.judge(entry, proof, announce.role(), announce.infoHash(), signedBytes),
        onVerdict);
  }

  /// Verifies the certificates that the link has shown in the handshake of its outer TLS.
  ///
  /// @param onVerdict see the other method
  /// @return the verdict if the certificates are known; otherwise null, and `onVerdict` gets it
  @Nullable ProofVerdict verify(ShownCertificates shown, Consumer<ProofVerdict> onVerdict) {
    VerifiedCertificates.Entry entry = enter(shown);
    Supplier<ProofVerdict> judge =
        () -> verifier.judge(entry, shown, announce.role(), announce.infoHash());
    if (entry.isVerified()) {
      return judge.get();
    }
    verify(judge, onVerdict);
    return null;
  }

  private VerifiedCertificates.Entry enter(ShownCertificates shown) {
    VerifiedCertificates.Entry entry = verifier.enter(shown);
    link.setCertificates(entry);
    return entry;
  }

  private void verify(Supplier<ProofVerdict> judge, Consumer<ProofVerdict> onVerdict) {
    tools
        .crypto()
        .execute(
            () -> {
              ProofVerdict verdict = ProofVerdict.UNREADABLE;
              try {
                if (!ended) {
                  verdict = judge.get();
                }
              } finally {
                ProofVerdict reached = verdict;
                tools.loop().execute(() -> onVerdict.accept(reached));
              }
            });
  }

  /// The link waits or is closed. Cancels the verification if it has not started.
  void end() {
    ended = true;
  }
}
