package org.beaconrelay.server;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.security.GeneralSecurityException;
import java.util.Arrays;
import java.util.Random;
import org.beaconrelay.protocol.Announce;
import org.beaconrelay.protocol.Role;
import org.beaconrelay.server.Disturbance.Moment;
import org.beaconrelay.server.HostileLink.Answer;
import org.beaconrelay.testing.InfoHashes;
import org.beaconrelay.testing.TestProver;
import org.jspecify.annotations.Nullable;

/// Sends one disturbance on a new link, which behaves correctly until then.
///
/// **Thread:** one. **Owns:** the link and its counterpart, if any.
final class HostileAttempt implements AutoCloseable {
  private final Disturbance disturbance;
  private final @Nullable TestProver prover;
  private final HostileLink link;

  /// The counterpart, or the link itself if it is not paired.
  private final HostileLink counterpart;

  private byte[][] segments = {};

  /// @param prover answers the relay's challenge; null if the relay demands no proof
  HostileAttempt(InetSocketAddress relay, @Nullable TestProver prover, Disturbance disturbance)
      throws IOException, GeneralSecurityException {
    this.disturbance = disturbance;
    this.prover = prover;
    this.link = HostileLink.connect(relay);
    this.counterpart = disturbance.moment() == Moment.PAIRED ? HostileLink.connect(relay) : link;
  }

  /// Prepares the link up to the disturbance, and seals the records.
  void prepare(Random random) throws IOException, GeneralSecurityException {
    Announce announce =
        prover == null
            ? Announce.of(Role.BRIDGE, InfoHashes.random())
            : prover.announce(Role.BRIDGE);
    switch (disturbance.moment()) {
      case BEFORE_ANNOUNCE ->
          segments = new byte[][] {join(disturbance.seal(link, random), link.seal(announce))};
      case WITH_ANNOUNCE ->
          segments = new byte[][] {join(link.seal(announce), disturbance.seal(link, random))};
      case BEHIND_ANNOUNCE ->
          segments = new byte[][] {link.seal(announce), disturbance.seal(link, random)};
      case WITH_PROOF ->
          segments =
              new byte[][] {join(proofAfter(link, announce), disturbance.seal(link, random))};
      case BEHIND_PROOF ->
          segments = new byte[][] {proofAfter(link, announce), disturbance.seal(link, random)};
      case ACCEPTED -> {
        enter(link, announce);
        expect(link, Answer.WAITING, Answer.CLOSE_NOTIFY);
        segments = new byte[][] {disturbance.seal(link, random)};
      }
      case PAIRED -> {
        enter(link, announce);
        expect(link, Answer.WAITING);
        enter(
            counterpart,
            prover == null
                ? Announce.of(Role.BROKER, announce.infoHash())
                : prover.announce(Role.BROKER));
        expect(counterpart, Answer.PAIRED);
        expect(link, Answer.PAIRED);
        segments = new byte[][] {disturbance.seal(link, random)};
      }
    }
  }

  /// A link that the relay has closed before its moment would test nothing.
  private void expect(HostileLink waiting, Answer... wanted)
      throws IOException, GeneralSecurityException {
    if (!waiting.await(wanted)) {
      throw new AssertionError(disturbance + ": closed before " + Arrays.toString(wanted));
    }
  }

  private static byte[] join(byte[] first, byte[] second) {
    byte[] both = Arrays.copyOf(first, first.length + second.length);
    System.arraycopy(second, 0, both, first.length, second.length);
    return both;
  }

  private void enter(HostileLink entering, Announce announce)
      throws IOException, GeneralSecurityException {
    entering.send(prover == null ? entering.seal(announce) : proofAfter(entering, announce));
  }

  private byte[] proofAfter(HostileLink entering, Announce announce)
      throws IOException, GeneralSecurityException {
    entering.send(entering.seal(announce));
    if (prover == null || !entering.await(Answer.CHALLENGE)) {
      throw new AssertionError("the relay demanded no proof");
    }
    return entering.sealProof(prover, announce.role());
  }

  void disturb() {
    for (byte[] segment : segments) {
      link.send(segment);
    }
  }

  /// Sends a FIN on both links, so that the relay closes them.
  void halfClose() {
    link.halfClose();
    counterpart.halfClose();
  }

  /// Waits until both links are closed.
  ///
  /// @throws AssertionError if a link has received unexpected bytes
  void awaitEnd() throws IOException, GeneralSecurityException {
    try {
      link.awaitEnd(counterpart);
      counterpart.awaitEnd(link);
    } catch (IOException | AssertionError e) {
      throw new AssertionError(disturbance + ": " + e.getMessage(), e);
    }
  }

  @Override
  public void close() throws IOException {
    link.close();
    counterpart.close();
  }
}
