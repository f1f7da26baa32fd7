package org.beaconrelay.bench;

import java.io.IOException;
import java.time.Duration;
import java.time.InstantSource;
import org.beaconrelay.app.curves.NativeCurves;
import org.beaconrelay.base.pki.CertificateAuthority;
import org.beaconrelay.base.pki.KeyedCertificate;
import org.beaconrelay.base.pki.PkiException;
import org.beaconrelay.endpoint.tls.EndpointIdentity;
import org.beaconrelay.protocol.InfoHash;
import org.beaconrelay.protocol.Proof;
import org.beaconrelay.protocol.Role;
import org.beaconrelay.server.proof.ProofVerdict;
import org.beaconrelay.server.proof.ProofVerifier;
import org.beaconrelay.server.proof.ShownCertificates;
import org.beaconrelay.server.proof.VerifiedCertificates;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Setup;

/// A relay's work to check the certificate of a link, with all parsing.
///
/// Run: `bench/run Certificate`
public class CertificateBenchmark extends RelayRole {
  /// The library that computes ECDSA. A relay uses the JDK only if AWS-LC cannot be loaded.
  @Param({"aws-lc", "jdk"})
  private String library = "";

  private final ProofVerifier verifier = new ProofVerifier(InstantSource.system());
  private final InfoHash infoHash;
  private final byte[] signedBytes;
  private final Proof ofNewBroker;
  private final Proof ofKnownBroker;

  public CertificateBenchmark() {
    byte[] nonce = new byte[Proof.NONCE_LENGTH];
    byte[] binding = new byte[Proof.BINDING_LENGTH];
    try {
      CertificateAuthority ca = CertificateAuthority.create("bench", InstantSource.system());
      ofNewBroker = broker(ca).proofSigner().prove(Role.BROKER, nonce, binding);
      ofKnownBroker = broker(ca).proofSigner().prove(Role.BROKER, nonce, binding);
    } catch (IOException | PkiException e) {
      throw new IllegalStateException(e);
    }
    infoHash = InfoHash.ofDer(ofNewBroker.ca());
    signedBytes = Proof.signedBytes(Role.BROKER, infoHash, nonce, binding);
  }

  /// A new broker of this CA.
  public static EndpointIdentity broker(CertificateAuthority ca) {
    return identity(ca, ca.issueBroker(Duration.ofDays(1)));
  }

  /// A new bridge of this CA.
  public static EndpointIdentity bridge(CertificateAuthority ca) {
    return identity(ca, ca.issueBridge(Duration.ofDays(1)));
  }

  private static EndpointIdentity identity(CertificateAuthority ca, KeyedCertificate own) {
    return new EndpointIdentity(ca.own().certificate(), own.chain(), own.key());
  }

  @Setup
  public void openFirstLink() {
    if (library.equals("aws-lc")) {
      NativeCurves.install(
          warning -> {
            throw new AssertionError(warning);
          });
    }
    verifier.enter(ShownCertificates.of(ofKnownBroker));
  }

  /// No open link has shown it.
  @Benchmark
  public void newCertificate() {
    check(ofNewBroker);
  }

  /// Another open link has shown it.
  @Benchmark
  public void knownCertificate() {
    check(ofKnownBroker);
  }

  /// A new one with a signed challenge, as behind a load balancer that ends TLS.
  @Benchmark
  public void newCertificateWithProof() {
    VerifiedCertificates.Entry entry = verifier.enter(ShownCertificates.of(ofNewBroker));
    requireHolds(verifier.judge(entry, ofNewBroker, Role.BROKER, infoHash, signedBytes));
    entry.leave();
  }

  private void check(Proof certificates) {
    ShownCertificates shown = ShownCertificates.of(certificates);
    VerifiedCertificates.Entry entry = verifier.enter(shown);
    requireHolds(verifier.judge(entry, shown, Role.BROKER, infoHash));
    entry.leave();
  }

  /// A refusal would be quicker.
  private static void requireHolds(ProofVerdict verdict) {
    if (verdict != ProofVerdict.HOLDS) {
      throw new IllegalStateException(verdict.name());
    }
  }
}
