package org.beaconrelay.base.pki;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.function.Consumer;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.beaconrelay.base.pki.PemComments.Skipped;
import org.bouncycastle.cert.X509CertificateHolder;
import org.bouncycastle.util.io.pem.PemObject;
import org.jspecify.annotations.Nullable;

/// Reads files with certificates: one, a chain, or several CAs. They are PEM with any text between
/// the certificates, and only a chain cannot be DER. Private keys in them are ignored, and so are
/// blocks that are commented out.
///
/// The JDK parses each certificate, because an info_hash needs its very bytes, and BouncyCastle
/// would encode them anew.
public final class CertificateFile {
  /// The maximum length of a file. A caller has to read at least one byte more to detect a longer
  /// one.
  public static final int MAX_BYTES = 1 << 20;

  private static final int MAX_AUTHORITIES_BYTES = 4 << 20;
  private static final int MAX_CHAIN = 10;
  private static final Pattern BEGIN = Pattern.compile("-----BEGIN ([A-Z0-9 .]{1,64})-----");
  private static final Pattern CERTIFICATE_BLOCK =
      Pattern.compile("-----BEGIN CERTIFICATE-----([^-]*)-----END");

  /// Labels of blocks that have certificates in a form that is not read.
  private static final Pattern OTHER_FORM = Pattern.compile(".+ CERTIFICATE|PKCS7|CMS");

  private CertificateFile() {}

  /// Reads the only certificate of a file.
  ///
  /// @throws PkiException if the file cannot be read, or is not exactly one certificate
  public static X509Certificate read(Path file) throws PkiException {
    return parse(FileBytes.read(file, MAX_BYTES));
  }

  /// Like [#read].
  public static X509Certificate parse(byte[] file) throws PkiException {
    FileBytes.check(file, MAX_BYTES, "a certificate");
    List<PemObject> blocks = PemFile.blocks(file);
    if (blocks.isEmpty()) {
      return parseDer(file);
    }
    List<PemObject> certificates = certificatesOf(blocks);
    if (certificates.size() > 1) {
      throw new PkiException(
          "has %d certificates. Give a file with only the bridge CA"
              .formatted(certificates.size()));
    }
    return parseDer(certificates.getFirst().getContent());
  }

  /// Reads the certificates of CAs, in any order.
  ///
  /// Java refuses some certificates that OpenSSL takes, such as a certificate with an explicit
  /// curve. One of them must not cost a bundle all the others.
  ///
  /// @param warnings gets a line for each certificate that is skipped
  /// @return at least one
  /// @throws PkiException if the file cannot be read, is damaged, or has none
  public static List<X509Certificate> readAuthorities(Path file, Consumer<String> warnings)
      throws PkiException {
    byte[] content = FileBytes.read(file, MAX_AUTHORITIES_BYTES);
    FileBytes.check(content, MAX_AUTHORITIES_BYTES, "a file of certificates");
    List<Skipped> comments = new ArrayList<>();
    List<PemObject> blocks = PemFile.blocks(content, comments);
    if (blocks.isEmpty()) {
      return List.of(parseDer(content));
    }
    List<X509Certificate> usable = new ArrayList<>();
    List<String> skipped = new ArrayList<>();
    for (PemObject block : certificatesOf(blocks)) {
      try {
        usable.add(parseDer(block.getContent()));
      } catch (PkiException e) {
        int number = usable.size() + skipped.size() + 1;
        String subject = subjectOf(block.getContent());
        if (subject == null) {
          throw new PkiException("is damaged: number %d %s".formatted(number, e.problem()));
        }
        skipped.add(cannotRead(number, subject, e));
      }
    }
    if (usable.isEmpty()) {
      throw new PkiException("has no usable CA: " + skipped.getFirst());
    }
    comments.forEach(block -> warnings.accept(skipWarning(file, block.cause())));
    nameOtherForms(file, blocks.stream().map(PemObject::getType).toList(), warnings);
    skipped.forEach(why -> warnings.accept(skipWarning(file, why)));
    return List.copyOf(usable);
  }

  /// Like [#readAuthorities], for a file that all programs of the host share. It also skips what is
  /// damaged.
  ///
  /// @return can be empty
  public static List<X509Certificate> readHostBundle(Path file, Consumer<String> warnings)
      throws IOException {
    String text =
        PemComments.remove(
            new String(Files.readAllBytes(file), StandardCharsets.UTF_8),
            block -> warnings.accept(skipWarning(file, block.cause())));
    nameOtherForms(
        file, BEGIN.matcher(text).results().map(begin -> begin.group(1)).toList(), warnings);
    List<X509Certificate> usable = new ArrayList<>();
    int number = 0;
    for (MatchResult block : CERTIFICATE_BLOCK.matcher(text).results().toList()) {
      number++;
      byte[] der = decode(block.group(1));
      try {
        usable.add(parseDer(der));
      } catch (PkiException e) {
        String subject = subjectOf(der);
        String why =
            subject == null
                ? "number %d is damaged".formatted(number)
                : cannotRead(number, subject, e);
        warnings.accept(skipWarning(file, why));
      }
    }
    return usable;
  }

  /// @param labels of all blocks of the file
  private static void nameOtherForms(Path file, List<String> labels, Consumer<String> warnings) {
    for (int i = 0; i < labels.size(); i++) {
      if (OTHER_FORM.matcher(labels.get(i)).matches()) {
        String why = "block %d has the label %s".formatted(i + 1, withConversion(labels.get(i)));
        warnings.accept(skipWarning(file, why));
      }
    }
  }

  /// Adds the command that makes a `CERTIFICATE` of it, if there is one.
  private static String withConversion(String label) {
    return switch (label) {
      case "TRUSTED CERTIFICATE", "X509 CERTIFICATE" ->
          label + "; openssl x509 -in OLD -out NEW converts it";
      case "PKCS7" -> label + "; openssl pkcs7 -print_certs -in OLD -out NEW converts it";
      default -> label;
    };
  }

  /// The MIME decoder would ignore a `#` in front of each line.
  ///
  /// @return no bytes if it is not Base64
  private static byte[] decode(String base64) {
    try {
      return Base64.getDecoder().decode(base64.replaceAll("\\s", ""));
    } catch (IllegalArgumentException _) {
      return new byte[0];
    }
  }

  private static String cannotRead(int number, String subject, PkiException e) {
    String reason = e.problem().substring(e.problem().lastIndexOf(':') + 1).strip();
    return "Java cannot read number %d, \"%.200s\": %s".formatted(number, subject, reason);
  }

  private static String skipWarning(Path file, String why) {
    return "%s: a CA is skipped: %s".formatted(file, why);
  }

  /// @return null if the bytes do not even have the structure of a certificate
  private static @Nullable String subjectOf(byte[] der) {
    try {
      return new X509CertificateHolder(der).getSubject().toString();
    } catch (IOException | IllegalArgumentException | IllegalStateException _) {
      return null;
    }
  }

  /// @return at least one
  private static List<PemObject> certificatesOf(List<PemObject> blocks) throws PkiException {
    List<PemObject> certificates =
        blocks.stream().filter(block -> block.getType().equals("CERTIFICATE")).toList();
    if (certificates.isEmpty()) {
      throw new PkiException("has no certificate, but " + withConversion(PemFile.labels(blocks)));
    }
    return certificates;
  }

  /// Reads a certificate from its DER form.
  ///
  /// @throws PkiException if it is not exactly one
  public static X509Certificate parseDer(byte[] der) throws PkiException {
    if (der.length == 0 || der[0] != PemFile.DER_SEQUENCE) {
      throw new PkiException("is not a certificate, neither PEM nor DER");
    }
    ByteArrayInputStream in = new ByteArrayInputStream(der);
    X509Certificate certificate;
    try {
      certificate =
          (X509Certificate) CertificateFactory.getInstance("X.509").generateCertificate(in);
    } catch (CertificateException e) {
      throw new PkiException("is not a certificate: " + e.getMessage());
    }
    if (in.available() > 0) {
      throw new PkiException("has data after the certificate");
    }
    return certificate;
  }

  // ---- chains

  /// Reads a chain: the certificate of a listener or endpoint, then the intermediate CAs, each
  /// issued by the next.
  ///
  /// @throws PkiException if the file cannot be read, or has no valid chain
  public static List<X509Certificate> readChain(Path file) throws PkiException {
    return parseChain(FileBytes.read(file, MAX_BYTES));
  }

  /// Like [#readChain].
  public static List<X509Certificate> parseChain(byte[] file) throws PkiException {
    FileBytes.check(file, MAX_BYTES, "certificates");
    List<PemObject> blocks = PemFile.blocks(file);
    if (blocks.isEmpty()) {
      throw new PkiException(
          isDer(file)
              ? "is DER, not PEM; openssl x509 -inform DER -in OLD -out NEW makes it PEM"
              : "is not PEM: there is no -----BEGIN CERTIFICATE----- in it. Export it as PEM");
    }
    List<PemObject> certificates = certificatesOf(blocks);
    if (certificates.size() > MAX_CHAIN) {
      throw new PkiException(
          "has %d certificates, but a chain has at most %d. Give the certificate and its intermediate"
                  .formatted(certificates.size(), MAX_CHAIN)
              + " CAs, not a bundle of root CAs");
    }
    List<X509Certificate> chain = new ArrayList<>();
    for (PemObject block : certificates) {
      chain.add(parseDer(block.getContent()));
    }
    checkOnceEach(chain);
    checkOrder(chain);
    return List.copyOf(chain);
  }

  /// PKCS#7 begins with the same byte, but needs another command.
  private static boolean isDer(byte[] file) {
    try {
      parseDer(file);
      return true;
    } catch (PkiException _) {
      return false;
    }
  }

  /// Must run before the check of the order, which a repeated self-signed certificate would pass.
  private static void checkOnceEach(List<X509Certificate> chain) throws PkiException {
    for (int i = 0; i < chain.size(); i++) {
      int first = chain.indexOf(chain.get(i));
      if (first < i) {
        throw new PkiException(
            "has a certificate twice: number %d equals number %d. Remove it."
                .formatted(i + 1, first + 1));
      }
    }
  }

  private static void checkOrder(List<X509Certificate> chain) throws PkiException {
    for (int i = 0; i + 1 < chain.size(); i++) {
      if (!isIssuedBy(chain.get(i), chain.get(i + 1))) {
        throw new PkiException(
            "has certificates out of order: number %d is not issued by number %d; the certificate"
                    .formatted(i + 1, i + 2)
                + " itself comes first, then its issuer, then that one's issuer");
      }
    }
  }

  private static boolean isIssuedBy(X509Certificate certificate, X509Certificate issuer) {
    if (!certificate.getIssuerX500Principal().equals(issuer.getSubjectX500Principal())) {
      return false;
    }
    try {
      certificate.verify(issuer.getPublicKey());
      return true;
    } catch (GeneralSecurityException e) {
      return false; // an issuer of the same name with another key
    }
  }
}
