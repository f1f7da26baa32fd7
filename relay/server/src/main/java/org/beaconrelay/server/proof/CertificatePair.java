package org.beaconrelay.server.proof;

import java.io.ByteArrayInputStream;
import java.lang.ref.WeakReference;
import java.security.GeneralSecurityException;
import java.security.cert.CertPathValidator;
import java.security.cert.CertPathValidatorException;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.PKIXParameters;
import java.security.cert.TrustAnchor;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Arrays;
import java.util.Date;
import java.util.List;
import java.util.Set;
import org.beaconrelay.protocol.EnrolmentMark;
import org.beaconrelay.protocol.ProofAlgorithm;
import org.jspecify.annotations.Nullable;

/// The parsed certificates of an endpoint.
final class CertificatePair {
  /// Links that reconnect together show the same CA. The reference is weak, so the relay has the
  /// certificate no longer than any other garbage.
  private static volatile WeakReference<@Nullable X509Certificate> lastCa =
      new WeakReference<>(null);

  private final CertificateFactory factory = CertificateFactory.getInstance("X.509");

  final X509Certificate ca;
  final X509Certificate leaf;

  /// How the leaf's key signs proofs, or null if it cannot.
  final @Nullable ProofAlgorithm algorithm;

  /// @throws GeneralSecurityException if they are not two certificates in DER
  CertificatePair(ShownCertificates shown) throws GeneralSecurityException {
    try {
      this.ca = parseCa(shown.ca());
      this.leaf = parse(shown.leaf());
    } finally {
      forget();
    }
    this.algorithm = ProofAlgorithm.of(leaf.getPublicKey());
  }

  /// Checks names, signature and critical extensions (RFC 5280, section 6).
  ///
  /// @param now both certificates are valid at this time
  boolean isIssued(Instant now) throws GeneralSecurityException {
    return !Arrays.equals(ca.getEncoded(), leaf.getEncoded()) && isPathValid(now);
  }

  private boolean isPathValid(Instant now) throws GeneralSecurityException {
    PKIXParameters parameters = new PKIXParameters(Set.of(new TrustAnchor(ca, null)));
    parameters.setRevocationEnabled(false);
    parameters.setDate(Date.from(now));
    parameters.addCertPathChecker(new EnrolmentMark());
    try {
      CertPathValidator.getInstance("PKIX")
          .validate(factory.generateCertPath(List.of(leaf)), parameters);
      return true;
    } catch (CertPathValidatorException _) {
      return false;
    }
  }

  // ---- parsing, by stricter rules than the JDK's

  private X509Certificate parseCa(byte[] der) throws GeneralSecurityException {
    X509Certificate parsed = lastCa.get();
    if (parsed == null || !Arrays.equals(parsed.getEncoded(), der)) {
      parsed = parse(der);
      lastCa = new WeakReference<>(parsed);
    }
    return parsed;
  }

  /// Parses exactly one certificate in DER without any further byte.
  ///
  /// @throws GeneralSecurityException if the bytes are anything else
  private X509Certificate parse(byte[] der) throws GeneralSecurityException {
    X509Certificate certificate =
        (X509Certificate) factory.generateCertificate(new ByteArrayInputStream(der));
    if (!Arrays.equals(certificate.getEncoded(), der)) {
      throw new CertificateException("not exactly one certificate in DER");
    }
    // A signature must be a whole number of bytes. The JDK ignores the count of unused bits before
    // it (X.690, section 8.6.2).
    if (der[der.length - certificate.getSignature().length - 1] != 0) {
      throw new CertificateException("the signature is not a whole number of bytes");
    }
    return certificate;
  }

  /// Clears the JDK's certificate cache. It would keep the last 750 certificates, but the relay
  /// must not store any part of a proof. See docs/decisions/0010.
  private void forget() {
    try {
      factory.generateCertificate(null);
    } catch (CertificateException _) {
      // Expected: null is not a certificate, but the call has cleared the cache.
    }
  }
}
