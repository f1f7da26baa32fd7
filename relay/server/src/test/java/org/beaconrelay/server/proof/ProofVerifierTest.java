package org.beaconrelay.server.proof;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayInputStream;
import java.lang.ref.WeakReference;
import java.math.BigInteger;
import java.security.KeyFactory;
import java.security.KeyPair;
import java.security.PublicKey;
import java.security.Signature;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import java.security.spec.RSAPublicKeySpec;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Arrays;
import java.util.Base64;
import java.util.Random;
import java.util.function.Consumer;
import org.beaconrelay.protocol.InfoHash;
import org.beaconrelay.protocol.Proof;
import org.beaconrelay.protocol.Role;
import org.beaconrelay.testing.Seeded;
import org.beaconrelay.testing.TestCertificates;
import org.beaconrelay.testing.TestCertificates.Issued;
import org.beaconrelay.testing.TestCertificates.KeyType;
import org.beaconrelay.testing.TestCertificates.Wanted;
import org.beaconrelay.testing.TestProver;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.bouncycastle.asn1.x509.KeyUsage;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Attempts to forge a proof. Each has its own verdict.
@ExtendWith(Seeded.class)
final class ProofVerifierTest {
  private static final byte[] NONCE = filled(32, 7);
  private static final byte[] BINDING = filled(32, 9);
  private static final byte[] NO_BINDING = {};
  private static final Instant NOW = Instant.parse("2026-06-01T12:00:00Z");

  private final ProofVerifier verifier = new ProofVerifier(InstantSource.fixed(NOW));

  private static Issued ca(Consumer<Wanted> change) throws Exception {
    return TestCertificates.ca(wanted -> change.accept(validNow(wanted)));
  }

  private static Issued leaf(Issued ca, Consumer<Wanted> change) throws Exception {
    return TestCertificates.leaf(ca, Role.BROKER, wanted -> change.accept(validNow(wanted)));
  }

  private static Wanted validNow(Wanted wanted) {
    wanted.notBefore = NOW.minus(Duration.ofDays(1));
    wanted.notAfter = NOW.plus(Duration.ofDays(1));
    return wanted;
  }

  private static TestProver prover(Consumer<Wanted> caChange, Consumer<Wanted> leafChange)
      throws Exception {
    Issued ca = ca(caChange);
    return new TestProver(ca, leaf(ca, leafChange));
  }

  private static TestProver honest() throws Exception {
    return prover(_ -> {}, _ -> {});
  }

  /// The verdict on a proof of a broker inside outer TLS.
  private ProofVerdict verdictOn(TestProver prover) throws Exception {
    return judge(prover.prove(Role.BROKER, NONCE, BINDING), prover.infoHash());
  }

  private ProofVerdict judge(Proof proof, InfoHash infoHash) {
    return judge(proof, infoHash, BINDING);
  }

  private ProofVerdict judge(Proof proof, InfoHash infoHash, byte[] binding) {
    return verifier.judge(
        verifier.enter(ShownCertificates.of(proof)),
        proof,
        Role.BROKER,
        infoHash,
        Proof.signedBytes(Role.BROKER, infoHash, NONCE, binding));
  }

  // ---- valid proofs

  @ParameterizedTest
  @EnumSource(
      value = KeyType.class,
      names = {"P256", "P384", "ED25519", "RSA_2048"})
  @Tag("slow")
  void holdsForEachTypeOfKey(KeyType type) throws Exception {
    TestProver prover = prover(ca -> ca.keyType = type, leaf -> leaf.keyType = type);

    assertThat(verdictOn(prover)).isEqualTo(ProofVerdict.HOLDS);
    assertThat(judge(prover.prove(Role.BROKER, NONCE), prover.infoHash(), NO_BINDING))
        .isEqualTo(ProofVerdict.HOLDS);
  }

  @ParameterizedTest
  @CsvSource({
    "P256, SHA384withECDSA",
    "P521, SHA512withECDSA",
    "ED448, Ed448",
    "RSA_2048, SHA256withRSA",
    "RSA_2048, SHA512withRSA"
  })
  @Tag("slow")
  void holdsForEachWayThatACaSigns(KeyType caType, String algorithm) throws Exception {
    assertThat(
            verdictOn(
                prover(ca -> ca.keyType = caType, leaf -> leaf.signatureAlgorithm = algorithm)))
        .isEqualTo(ProofVerdict.HOLDS);
  }

  @Test
  void holdsWithoutTheExtensionsThatNoRuleNeeds() throws Exception {
    TestProver prover =
        prover(
            ca -> ca.keyUsage = 0,
            leaf -> {
              leaf.certificateAuthority = null;
              leaf.keyUsage = 0;
            });
    assertThat(verdictOn(prover)).isEqualTo(ProofVerdict.HOLDS);
  }

  @Test
  void holdsFromTheFirstToTheLastMomentOfBothCertificates() throws Exception {
    TestProver prover = prover(ca -> ca.notAfter = NOW, leaf -> leaf.notBefore = NOW);
    assertThat(verdictOn(prover)).isEqualTo(ProofVerdict.HOLDS);
  }

  // ---- invalid certificates

  @Test
  void refusesAnotherCaOfTheSameName() throws Exception {
    TestProver owner = honest();
    TestProver stranger = honest();

    Proof proof = stranger.prove(Role.BROKER, NONCE, BINDING);
    assertThat(judge(proof, owner.infoHash())).isEqualTo(ProofVerdict.OTHER_CA);

    TestProver mixed = new TestProver(owner.ca(), stranger.broker());
    assertThat(verdictOn(mixed)).isEqualTo(ProofVerdict.NOT_ISSUED);
  }

  @Test
  void refusesALeafThatAnotherNameHasIssued() throws Exception {
    assertThat(verdictOn(prover(_ -> {}, leaf -> leaf.issuer = "CN=another CA")))
        .isEqualTo(ProofVerdict.NOT_ISSUED);
  }

  @Test
  void refusesALeafThatSignedItself() throws Exception {
    Issued ca = ca(_ -> {});
    Issued selfSigned =
        ca(
            wanted -> {
              wanted.certificateAuthority = false;
              wanted.extendedKeyUsages.add(KeyPurposeId.id_kp_clientAuth);
            });
    assertThat(verdictOn(new TestProver(ca, selfSigned))).isEqualTo(ProofVerdict.NOT_ISSUED);
  }

  @Test
  void refusesTheCaInThePlaceOfTheLeaf() throws Exception {
    Issued ca = ca(wanted -> wanted.extendedKeyUsages.add(KeyPurposeId.id_kp_clientAuth));
    assertThat(verdictOn(new TestProver(ca, ca))).isEqualTo(ProofVerdict.NOT_ISSUED);
  }

  @Test
  void refusesALeafOfALeaf() throws Exception {
    Issued ca = ca(_ -> {});
    Issued between = leaf(ca, wanted -> wanted.certificateAuthority = true);
    assertThat(verdictOn(new TestProver(ca, leaf(between, _ -> {}))))
        .isEqualTo(ProofVerdict.NOT_ISSUED);
  }

  @Test
  void refusesAnUnknownCriticalExtension() throws Exception {
    assertThat(verdictOn(prover(_ -> {}, leaf -> leaf.unknownCriticalExtension = "1.2.3.4.5")))
        .isEqualTo(ProofVerdict.NOT_ISSUED);
  }

  @Test
  void refusesACaThatIsNone() throws Exception {
    assertThat(verdictOn(prover(ca -> ca.certificateAuthority = false, _ -> {})))
        .isEqualTo(ProofVerdict.NO_CA);
    assertThat(verdictOn(prover(ca -> ca.certificateAuthority = null, _ -> {})))
        .isEqualTo(ProofVerdict.NO_CA);
    assertThat(verdictOn(prover(ca -> ca.keyUsage = KeyUsage.digitalSignature, _ -> {})))
        .isEqualTo(ProofVerdict.NO_CA);
  }

  @Test
  void refusesExpiredAndFutureCertificates() throws Exception {
    Instant before = NOW.minusSeconds(1);
    Instant after = NOW.plusSeconds(1);
    assertThat(verdictOn(prover(ca -> ca.notAfter = before, _ -> {})))
        .isEqualTo(ProofVerdict.NOT_VALID_NOW);
    assertThat(verdictOn(prover(ca -> ca.notBefore = after, _ -> {})))
        .isEqualTo(ProofVerdict.NOT_VALID_NOW);
    assertThat(verdictOn(prover(_ -> {}, leaf -> leaf.notAfter = before)))
        .isEqualTo(ProofVerdict.NOT_VALID_NOW);
    assertThat(verdictOn(prover(_ -> {}, leaf -> leaf.notBefore = after)))
        .isEqualTo(ProofVerdict.NOT_VALID_NOW);
  }

  // ---- weak or oversized keys, and weak algorithms

  @ParameterizedTest
  @CsvSource({
    "P521, SHA256withECDSA",
    "ED448, Ed448",
    "RSA_1024, SHA256withRSA",
    "DSA_2048, SHA256withDSA"
  })
  void refusesOtherKeysOfALeaf(KeyType type, String algorithm) throws Exception {
    TestProver prover = prover(_ -> {}, leaf -> leaf.keyType = type);
    assertThat(judge(signedBy(prover, algorithm, prover.infoHash()), prover.infoHash()))
        .isEqualTo(ProofVerdict.WEAK);
  }

  @ParameterizedTest
  @CsvSource({"RSA_1024, ", "DSA_2048, ", "RSA_2048, SHA1withRSA", "P256, SHA1withECDSA"})
  @Tag("slow")
  void refusesWeakCas(KeyType type, String algorithm) throws Exception {
    assertThat(
            verdictOn(prover(ca -> ca.keyType = type, leaf -> leaf.signatureAlgorithm = algorithm)))
        .isEqualTo(ProofVerdict.WEAK);
  }

  @ParameterizedTest
  @CsvSource({"SHA-1, WEAK", "SHA-224, WEAK", "SHA-256, HOLDS", "SHA-384, HOLDS", "SHA-512, HOLDS"})
  @Tag("slow")
  void takesPssOfACaWithAStrongDigest(String digest, ProofVerdict expected) throws Exception {
    TestProver prover =
        prover(
            ca -> ca.keyType = KeyType.RSA_2048,
            leaf -> leaf.signatureAlgorithm = digest.replace("-", "") + "withRSAandMGF1");
    assertThat(verdictOn(prover)).isEqualTo(expected);
  }

  /// Fake keys, because only their length is checked.
  @ParameterizedTest
  @CsvSource({"2047, 17, WEAK", "8193, 17, WEAK", "2048, 65, WEAK", "8192, 64, NOT_SIGNED"})
  void refusesRsaKeysThatAreTooShortOrCostTooMuch(
      int modulusBits, int exponentBits, ProofVerdict expected) throws Exception {
    PublicKey key =
        KeyFactory.getInstance("RSA")
            .generatePublic(new RSAPublicKeySpec(ofBits(modulusBits), ofBits(exponentBits)));
    TestProver prover = prover(_ -> {}, leaf -> leaf.keys = new KeyPair(key, null));
    byte[] signature = new byte[(modulusBits + 7) / 8];
    assertThat(judge(prover.proofOf(Role.BROKER, signature), prover.infoHash()))
        .isEqualTo(expected);
  }

  private static BigInteger ofBits(int bits) {
    return BigInteger.ONE.shiftLeft(bits - 1).add(BigInteger.ONE);
  }

  /// Valid except for the algorithm.
  @ParameterizedTest
  @CsvSource({
    "P256, SHA1withECDSA",
    "P256, SHA384withECDSA",
    "P384, SHA256withECDSA",
    "P256, SHA256withECDSAinP1363Format",
    "RSA_2048, SHA256withRSA"
  })
  @Tag("slow")
  void refusesSignaturesByAnotherAlgorithm(KeyType type, String algorithm) throws Exception {
    TestProver prover = prover(_ -> {}, leaf -> leaf.keyType = type);
    assertThat(judge(signedBy(prover, algorithm, prover.infoHash()), prover.infoHash()))
        .isEqualTo(ProofVerdict.NOT_SIGNED);
  }

  private static Proof signedBy(TestProver prover, String algorithm, InfoHash infoHash)
      throws Exception {
    Signature signature = Signature.getInstance(algorithm);
    signature.initSign(prover.broker().key());
    signature.update(Proof.signedBytes(Role.BROKER, infoHash, NONCE, BINDING));
    return prover.proofOf(Role.BROKER, signature.sign());
  }

  // ---- signatures of other data

  @Test
  void refusesAProofOfAnotherRoleNonceOrConnection() throws Exception {
    TestProver prover = honest();
    byte[] other = filled(32, 8);
    for (Proof replayed :
        new Proof[] {
          prover.prove(Role.BRIDGE, NONCE, BINDING),
          prover.prove(Role.BROKER, other, BINDING),
          prover.prove(Role.BROKER, NONCE, other),
          prover.prove(Role.BROKER, NONCE), // of a plain link
          signedBy(prover, "SHA256withECDSA", honest().infoHash())
        }) {
      assertThat(judge(replayed, prover.infoHash())).isEqualTo(ProofVerdict.NOT_SIGNED);
    }
  }

  @Test
  void refusesTheSignatureOfAnotherKeyOfTheSameCa() throws Exception {
    TestProver prover = honest();
    TestProver other = new TestProver(prover.ca(), leaf(prover.ca(), _ -> {}));
    byte[] signature = other.prove(Role.BROKER, NONCE, BINDING).signature();

    assertThat(judge(prover.proofOf(Role.BROKER, signature), prover.infoHash()))
        .isEqualTo(ProofVerdict.NOT_SIGNED);
  }

  /// Some implementations accepted r = s = 0 for every message and key (CVE-2022-21449).
  @Test
  void refusesASignatureOfNothing() throws Exception {
    TestProver prover = honest();
    byte[] zeros = {0x30, 6, 2, 1, 0, 2, 1, 0};
    assertThat(judge(prover.proofOf(Role.BROKER, zeros), prover.infoHash()))
        .isEqualTo(ProofVerdict.NOT_SIGNED);
  }

  // ---- damaged input

  @ParameterizedTest
  @EnumSource(
      value = KeyType.class,
      names = {"P256", "ED25519", "RSA_2048"})
  @Tag("slow")
  void refusesAProofInWhichAnyByteIsFlipped(KeyType type) throws Exception {
    TestProver prover = prover(ca -> ca.keyType = type, leaf -> leaf.keyType = type);
    Proof proof = prover.prove(Role.BROKER, NONCE, BINDING);
    assertThat(judge(proof, prover.infoHash())).isEqualTo(ProofVerdict.HOLDS);
    byte[][] parts = {proof.ca(), proof.leaf(), proof.signature()};
    for (int part = 0; part < parts.length; part++) {
      for (int offset = 0; offset < parts[part].length; offset++) {
        for (int flip : new int[] {0x01, 0x80, 0xFF}) {
          byte[][] flipped = parts.clone();
          flipped[part] = parts[part].clone();
          flipped[part][offset] ^= (byte) flip;
          assertThat(judge(new Proof(flipped[0], flipped[1], flipped[2]), prover.infoHash()))
              .as("part %d, byte %d ^ %02X", part, offset, flip)
              .isNotEqualTo(ProofVerdict.HOLDS);
        }
      }
    }
  }

  /// Announces the hash of the damaged certificate, so that the certificate is parsed.
  @Test
  void refusesCertificatesThatAreCutOff() throws Exception {
    TestProver prover = honest();
    Proof proof = prover.prove(Role.BROKER, NONCE, BINDING);
    for (int length = 1; length < proof.ca().length; length++) {
      byte[] cut = Arrays.copyOf(proof.ca(), length);
      assertThat(judge(new Proof(cut, proof.leaf(), proof.signature()), InfoHash.ofDer(cut)))
          .isEqualTo(ProofVerdict.UNREADABLE);
    }
    for (int length = 1; length < proof.leaf().length; length++) {
      byte[] cut = Arrays.copyOf(proof.leaf(), length);
      assertThat(judge(new Proof(proof.ca(), cut, proof.signature()), prover.infoHash()))
          .isEqualTo(ProofVerdict.UNREADABLE);
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 0x30, 0x0A})
  void refusesAByteBehindACertificate(int value) throws Exception {
    TestProver prover = honest();
    Proof proof = prover.prove(Role.BROKER, NONCE, BINDING);
    byte[] ca = behind(proof.ca(), value);
    byte[] leaf = behind(proof.leaf(), value);

    assertThat(judge(new Proof(ca, proof.leaf(), proof.signature()), InfoHash.ofDer(ca)))
        .isEqualTo(ProofVerdict.UNREADABLE);
    assertThat(judge(new Proof(proof.ca(), leaf, proof.signature()), prover.infoHash()))
        .isEqualTo(ProofVerdict.UNREADABLE);
    assertThat(
            judge(
                new Proof(proof.ca(), proof.leaf(), behind(proof.signature(), value)),
                prover.infoHash()))
        .isEqualTo(ProofVerdict.NOT_SIGNED);
  }

  private static byte[] behind(byte[] bytes, int value) {
    byte[] longer = Arrays.copyOf(bytes, bytes.length + 1);
    longer[bytes.length] = (byte) value;
    return longer;
  }

  @Test
  void refusesTwoCertificatesAndPem() throws Exception {
    TestProver prover = honest();
    Proof proof = prover.prove(Role.BROKER, NONCE, BINDING);
    byte[] twice = Arrays.copyOf(proof.leaf(), 2 * proof.leaf().length);
    System.arraycopy(proof.leaf(), 0, twice, proof.leaf().length, proof.leaf().length);
    byte[] pem =
        "-----BEGIN CERTIFICATE-----\n%s\n-----END CERTIFICATE-----\n"
            .formatted(Base64.getMimeEncoder().encodeToString(proof.leaf()))
            .getBytes(US_ASCII);
    for (byte[] leaf : new byte[][] {twice, pem}) {
      assertThat(judge(new Proof(proof.ca(), leaf, proof.signature()), prover.infoHash()))
          .isEqualTo(ProofVerdict.UNREADABLE);
    }
  }

  /// Covers all exceptions that parsers can throw.
  @Test
  void refusesRandomBytes(Random random) throws Exception {
    TestProver prover = honest();
    Proof proof = prover.prove(Role.BROKER, NONCE, BINDING);
    byte[] nested = new byte[15_000];
    for (int i = 0; i + 3 < nested.length; i += 4) { // a sequence of a sequence of ...
      nested[i] = 0x30;
      nested[i + 1] = (byte) 0x82;
      nested[i + 2] = (byte) ((nested.length - i - 4) >> 8);
      nested[i + 3] = (byte) (nested.length - i - 4);
    }
    byte[] indefinite = new byte[15_000];
    for (int i = 0; i < indefinite.length; i++) {
      indefinite[i] = (byte) (i % 2 == 0 ? 0x30 : 0x80);
    }
    byte[] huge = {0x30, (byte) 0x84, 0x7F, (byte) 0xFF, (byte) 0xFF, (byte) 0xFF, 0, 0};
    assertNoCertificate(prover, proof, nested);
    assertNoCertificate(prover, proof, indefinite);
    assertNoCertificate(prover, proof, huge);
    for (int i = 0; i < 2_000; i++) {
      byte[] noise = proof.leaf().clone();
      for (int changes = 1 + random.nextInt(20); changes > 0; changes--) {
        noise[random.nextInt(noise.length)] = (byte) random.nextInt();
      }
      if (!Arrays.equals(noise, proof.leaf())) {
        assertThat(judge(new Proof(noise, noise, noise), InfoHash.ofDer(noise)))
            .isNotEqualTo(ProofVerdict.HOLDS);
        assertThat(judge(new Proof(proof.ca(), noise, proof.signature()), prover.infoHash()))
            .isNotEqualTo(ProofVerdict.HOLDS);
      }
    }
  }

  private void assertNoCertificate(TestProver prover, Proof proof, byte[] der) throws Exception {
    assertThat(judge(new Proof(der, proof.leaf(), proof.signature()), InfoHash.ofDer(der)))
        .isEqualTo(ProofVerdict.UNREADABLE);
    assertThat(judge(new Proof(proof.ca(), der, proof.signature()), prover.infoHash()))
        .isEqualTo(ProofVerdict.UNREADABLE);
  }

  // ---- caches

  /// The first two lines show that the JDK caches certificates.
  @Test
  void keepsNoCertificate() throws Exception {
    TestProver prover = honest();
    Certificate read = read(prover.broker().der());
    assertThat(read(prover.broker().der())).isSameAs(read);

    assertThat(verdictOn(prover)).isEqualTo(ProofVerdict.HOLDS);

    assertThat(read(prover.broker().der())).isNotSameAs(read);
  }

  @Test
  void parsesTheCaOfAHerdOnceAndLeavesItToTheCollector() throws Exception {
    ShownCertificates shown = ShownCertificates.of(honest().prove(Role.BROKER, NONCE, BINDING));
    assertThat(new CertificatePair(shown).ca).isSameAs(new CertificatePair(shown).ca);

    WeakReference<Certificate> parsed = new WeakReference<>(new CertificatePair(shown).ca);
    System.gc();

    assertThat(parsed.get()).isNull();
  }

  private static Certificate read(byte[] der) throws Exception {
    return CertificateFactory.getInstance("X.509")
        .generateCertificate(new ByteArrayInputStream(der));
  }

  private static byte[] filled(int length, int value) {
    byte[] bytes = new byte[length];
    Arrays.fill(bytes, (byte) value);
    return bytes;
  }
}
