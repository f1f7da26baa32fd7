package org.beaconrelay.base.pki;

import java.io.IOException;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.SecureRandom;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Locale;
import org.bouncycastle.asn1.ASN1Primitive;
import org.bouncycastle.asn1.BERTags;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x500.X500NameBuilder;
import org.bouncycastle.asn1.x500.style.BCStyle;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.ExtendedKeyUsage;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.bouncycastle.asn1.x509.KeyUsage;
import org.bouncycastle.asn1.x509.SubjectPublicKeyInfo;
import org.bouncycastle.asn1.x509.Time;
import org.bouncycastle.cert.X509v3CertificateBuilder;
import org.bouncycastle.cert.jcajce.JcaX509CertificateConverter;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;

/// Creates certificates with P-256, SHA-256, version 3, a random 128-bit serial number, and a start
/// time slightly in the past.
final class CertificateMaker {
  private static final int FIRST_YEAR_OF_GENERALIZED_TIME = 2050;
  private static final DateTimeFormatter GENERALIZED_TIME =
      DateTimeFormatter.ofPattern("uuuuMMddHHmmss'Z'", Locale.ROOT);

  private static final int SERIAL_BITS = 128;
  private static final int MAX_NAME_LENGTH = 64; // RFC 5280, ub-common-name
  private static final SecureRandom RANDOM = new SecureRandom();

  private CertificateMaker() {}

  /// Adds the extensions of one kind of certificate.
  interface Extensions {
    /// @param key the certificate's public key
    void addTo(X509v3CertificateBuilder builder, PublicKey key)
        throws IOException, GeneralSecurityException;
  }

  static X500Name nameOf(String commonName) {
    return new X500NameBuilder(BCStyle.INSTANCE).addRDN(BCStyle.CN, commonName).build();
  }

  /// The extensions of every certificate that is not a CA.
  static void addLeafExtensions(X509v3CertificateBuilder builder, KeyPurposeId... purposes)
      throws IOException {
    builder.addExtension(Extension.basicConstraints, true, new BasicConstraints(false));
    builder.addExtension(Extension.keyUsage, true, new KeyUsage(KeyUsage.digitalSignature));
    builder.addExtension(Extension.extendedKeyUsage, false, new ExtendedKeyUsage(purposes));
  }

  /// Creates a key and a self-signed certificate.
  ///
  /// @throws PkiException if the name is invalid
  static KeyedCertificate makeSelfSigned(String name, Instant now, Extensions extensions)
      throws PkiException {
    if (name.isBlank() || name.length() > MAX_NAME_LENGTH) {
      throw new PkiException(
          "a certificate's name has 1 to %d characters".formatted(MAX_NAME_LENGTH));
    }
    KeyPair keys = CertificateAuthority.newKeys();
    X500Name subject = nameOf(name);
    Instant notAfter = now.plus(Validity.AUTHORITY);
    X509Certificate certificate =
        make(subject, keys.getPublic(), subject, keys.getPrivate(), now, notAfter, extensions);
    return new KeyedCertificate(keys.getPrivate(), List.of(certificate));
  }

  /// Creates and signs a certificate.
  ///
  /// @param issuerKey an EC key
  static X509Certificate make(
      X500Name subject,
      PublicKey key,
      X500Name issuer,
      PrivateKey issuerKey,
      Instant now,
      Instant notAfter,
      Extensions extensions) {
    try {
      X509v3CertificateBuilder builder =
          new X509v3CertificateBuilder(
              issuer,
              new BigInteger(SERIAL_BITS, RANDOM).add(BigInteger.ONE),
              time(now.minus(Validity.CLOCK_TOLERANCE)),
              time(notAfter),
              subject,
              SubjectPublicKeyInfo.getInstance(key.getEncoded()));
      extensions.addTo(builder, key);
      return new JcaX509CertificateConverter()
          .getCertificate(
              builder.build(new JcaContentSignerBuilder("SHA256withECDSA").build(issuerKey)));
    } catch (IOException | GeneralSecurityException | OperatorCreationException e) {
      throw new IllegalStateException("cannot create a certificate", e);
    }
  }

  /// Encodes a time by RFC 5280, section 4.1.2.5. It builds the encoded form directly, because
  /// BouncyCastle's other constructors load all calendars of the JDK.
  private static Time time(Instant instant) throws IOException {
    OffsetDateTime utc = instant.atOffset(ZoneOffset.UTC);
    boolean twoDigits = utc.getYear() < FIRST_YEAR_OF_GENERALIZED_TIME;
    String time = GENERALIZED_TIME.format(utc).substring(twoDigits ? 2 : 0);
    byte[] text = time.getBytes(StandardCharsets.US_ASCII);
    ByteBuffer encoded = ByteBuffer.allocate(2 + text.length);
    encoded.put((byte) (twoDigits ? BERTags.UTC_TIME : BERTags.GENERALIZED_TIME));
    encoded.put((byte) text.length).put(text);
    return Time.getInstance(ASN1Primitive.fromByteArray(encoded.array()));
  }
}
