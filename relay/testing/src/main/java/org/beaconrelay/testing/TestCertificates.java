package org.beaconrelay.testing;

import java.io.IOException;
import java.math.BigInteger;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.SecureRandom;
import java.security.cert.CertificateEncodingException;
import java.security.cert.X509Certificate;
import java.security.interfaces.EdECKey;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Date;
import java.util.List;
import java.util.function.Consumer;
import org.beaconrelay.protocol.InfoHash;
import org.beaconrelay.protocol.Role;
import org.bouncycastle.asn1.ASN1ObjectIdentifier;
import org.bouncycastle.asn1.DERNull;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.ExtendedKeyUsage;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.bouncycastle.asn1.x509.KeyUsage;
import org.bouncycastle.cert.X509v3CertificateBuilder;
import org.bouncycastle.cert.jcajce.JcaX509CertificateConverter;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.jce.provider.BouncyCastleProvider;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;
import org.jspecify.annotations.Nullable;

/// Creates certificates for tests in memory: a CA and the certificates that it issues. They are
/// valid unless a test changes something.
///
/// ```java
/// Issued ca = TestCertificates.ca(_ -> {});
/// Issued leaf = TestCertificates.leaf(ca, Role.BRIDGE, wanted -> wanted.notAfter = yesterday);
/// ```
public final class TestCertificates {
  /// The key types for certificates.
  public enum KeyType {
    P256("EC", 256),
    P384("EC", 384),
    P521("EC", 521),
    ED25519("Ed25519", 0),
    ED448("Ed448", 0),
    RSA_1024("RSA", 1024),
    RSA_2048("RSA", 2048),
    DSA_2048("DSA", 2048);

    private final String algorithm;

    /// 0 if the algorithm has a fixed size.
    private final int bits;

    KeyType(String algorithm, int bits) {
      this.algorithm = algorithm;
      this.bits = bits;
    }

    /// Generates a key pair.
    public KeyPair generate() throws GeneralSecurityException {
      KeyPairGenerator generator = KeyPairGenerator.getInstance(algorithm);
      if (bits > 0) {
        generator.initialize(bits);
      }
      return generator.generateKeyPair();
    }
  }

  /// A certificate and its key pair.
  public record Issued(X509Certificate certificate, KeyPair keys) {
    public PrivateKey key() {
      return keys.getPrivate();
    }

    public byte[] der() throws CertificateEncodingException {
      return certificate.getEncoded();
    }

    /// The info_hash, if this is a bridge CA.
    public InfoHash infoHash() throws CertificateEncodingException {
      return InfoHash.of(certificate);
    }
  }

  /// The contents of a certificate.
  public static final class Wanted {
    /// The subject as in RFC 4514.
    public String subject;

    /// Null = the subject of the issuer.
    public @Nullable String issuer;

    /// Used if [#keys] is null.
    public KeyType keyType = KeyType.P256;

    /// Null = a new pair of [#keyType].
    public @Nullable KeyPair keys;

    /// The issuer's signature algorithm by BouncyCastle's name; null = the default for its key.
    public @Nullable String signatureAlgorithm;

    public Instant notBefore = Instant.now().minus(Duration.ofHours(1));
    public Instant notAfter = Instant.now().plus(Duration.ofDays(1));

    /// The CA flag of basic constraints; null = no such extension.
    public @Nullable Boolean certificateAuthority;

    /// Bits of BouncyCastle's `KeyUsage`; 0 = no such extension.
    public int keyUsage;

    /// serverAuth for a bridge, clientAuth for a broker; empty = no such extension.
    public final List<KeyPurposeId> extendedKeyUsages = new ArrayList<>();

    /// DNS names in subjectAltName.
    public final List<String> dnsNames = new ArrayList<>();

    /// OID of an unknown critical extension; null = none.
    public @Nullable String unknownCriticalExtension;

    private Wanted(String subject) {
      this.subject = subject;
    }
  }

  private TestCertificates() {}

  /// Creates a self-signed CA.
  ///
  /// @param change modifies the contents
  public static Issued ca(Consumer<Wanted> change) throws GeneralSecurityException {
    Wanted wanted = new Wanted("CN=bridge CA");
    wanted.certificateAuthority = true;
    wanted.keyUsage = KeyUsage.keyCertSign | KeyUsage.cRLSign;
    change.accept(wanted);
    return make(wanted, null);
  }

  /// Creates a certificate for a bridge or a broker.
  ///
  /// @param change modifies the contents
  public static Issued leaf(Issued ca, Role role, Consumer<Wanted> change)
      throws GeneralSecurityException {
    Wanted wanted = new Wanted("CN=5eed");
    wanted.certificateAuthority = false;
    wanted.keyUsage = KeyUsage.digitalSignature;
    wanted.extendedKeyUsages.add(
        role == Role.BRIDGE ? KeyPurposeId.id_kp_serverAuth : KeyPurposeId.id_kp_clientAuth);
    change.accept(wanted);
    return make(wanted, ca);
  }

  /// @param issuer null = self-signed
  private static Issued make(Wanted wanted, @Nullable Issued issuer)
      throws GeneralSecurityException {
    KeyPair keys = wanted.keys == null ? wanted.keyType.generate() : wanted.keys;
    X500Name subject = new X500Name(wanted.subject);
    X500Name issuerName = issuer == null ? subject : subjectOf(issuer.certificate());
    X509v3CertificateBuilder builder =
        new JcaX509v3CertificateBuilder(
            wanted.issuer == null ? issuerName : new X500Name(wanted.issuer),
            new BigInteger(127, new SecureRandom()),
            Date.from(wanted.notBefore),
            Date.from(wanted.notAfter),
            subject,
            keys.getPublic());
    PrivateKey signer = issuer == null ? keys.getPrivate() : issuer.key();
    PublicKey signerPublic = issuer == null ? keys.getPublic() : issuer.keys().getPublic();
    String algorithm =
        wanted.signatureAlgorithm == null ? algorithmFor(signerPublic) : wanted.signatureAlgorithm;
    JcaContentSignerBuilder signing = new JcaContentSignerBuilder(algorithm);
    if (algorithm.endsWith("MGF1")) {
      signing.setProvider(new BouncyCastleProvider()); // the JDK has another name for RSASSA-PSS
    }
    try {
      addExtensions(builder, wanted);
      return new Issued(
          new JcaX509CertificateConverter().getCertificate(builder.build(signing.build(signer))),
          keys);
    } catch (IOException | OperatorCreationException e) {
      throw new GeneralSecurityException(e);
    }
  }

  private static X500Name subjectOf(X509Certificate certificate) {
    return X500Name.getInstance(certificate.getSubjectX500Principal().getEncoded());
  }

  private static void addExtensions(X509v3CertificateBuilder builder, Wanted wanted)
      throws IOException {
    if (wanted.certificateAuthority != null) {
      builder.addExtension(
          Extension.basicConstraints, true, new BasicConstraints(wanted.certificateAuthority));
    }
    if (wanted.keyUsage != 0) {
      builder.addExtension(Extension.keyUsage, true, new KeyUsage(wanted.keyUsage));
    }
    if (!wanted.extendedKeyUsages.isEmpty()) {
      builder.addExtension(
          Extension.extendedKeyUsage,
          false,
          new ExtendedKeyUsage(wanted.extendedKeyUsages.toArray(KeyPurposeId[]::new)));
    }
    if (!wanted.dnsNames.isEmpty()) {
      GeneralName[] names =
          wanted.dnsNames.stream()
              .map(name -> new GeneralName(GeneralName.dNSName, name))
              .toArray(GeneralName[]::new);
      boolean critical = wanted.subject.isEmpty(); // RFC 5280, section 4.2.1.6
      builder.addExtension(Extension.subjectAlternativeName, critical, new GeneralNames(names));
    }
    if (wanted.unknownCriticalExtension != null) {
      builder.addExtension(
          new ASN1ObjectIdentifier(wanted.unknownCriticalExtension), true, DERNull.INSTANCE);
    }
  }

  private static String algorithmFor(PublicKey key) throws GeneralSecurityException {
    return switch (key.getAlgorithm()) {
      case "EC" -> "SHA256withECDSA";
      case "RSA" -> "SHA256withRSA";
      case "DSA" -> "SHA256withDSA";
      case "EdDSA" -> ((EdECKey) key).getParams().getName();
      default -> throw new GeneralSecurityException("no algorithm for " + key.getAlgorithm());
    };
  }
}
