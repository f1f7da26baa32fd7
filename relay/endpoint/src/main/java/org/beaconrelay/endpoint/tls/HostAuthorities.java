package org.beaconrelay.endpoint.tls;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509TrustManager;

/// The certificate authorities that this host trusts: those of SSL_CERT_FILE, as for OpenSSL.
/// Without it, those of the host's bundle, and those of this Java. The runtime of the packages has
/// none of its own, but a bundle for hosts without one.
public final class HostAuthorities {
  /// Debian and Alpine, Red Hat, SUSE, and the packages.
  private static final List<Path> BUNDLES =
      List.of(
          Path.of("/etc/ssl/certs/ca-certificates.crt"),
          Path.of("/etc/pki/tls/certs/ca-bundle.crt"),
          Path.of("/etc/ssl/ca-bundle.pem"),
          Path.of(System.getProperty("java.home"), "lib/security/ca-certificates.crt"));

  private static final int MAX_BUNDLE_BYTES = 16 << 20;
  private static final Pattern BLOCK =
      Pattern.compile("-----BEGIN CERTIFICATE-----([^-]*)-----END");

  private HostAuthorities() {}

  public static List<X509Certificate> load() throws IOException, GeneralSecurityException {
    boolean hasOwnStore = System.getProperty("javax.net.ssl.trustStore") != null;
    return load(
        System.getenv().getOrDefault("SSL_CERT_FILE", ""), hasOwnStore ? List.of() : BUNDLES);
  }

  /// @param named the value of SSL_CERT_FILE
  /// @param bundles the first one that can be read is used
  static List<X509Certificate> load(String named, List<Path> bundles)
      throws IOException, GeneralSecurityException {
    if (!named.isEmpty()) {
      Path file = Path.of(named);
      List<X509Certificate> found = isReadable(file) ? read(file) : List.of();
      if (found.isEmpty()) {
        throw new IOException(
            "SSL_CERT_FILE names %s, which %s"
                .formatted(
                    named, isReadable(file) ? "has no certificate (PEM)" : "cannot be read"));
      }
      return found;
    }
    TrustManagerFactory java = TrustManagerFactory.getInstance("PKIX");
    java.init((KeyStore) null);
    List<X509Certificate> all =
        new ArrayList<>(
            List.of(((X509TrustManager) java.getTrustManagers()[0]).getAcceptedIssuers()));
    for (Path bundle : bundles) {
      if (isReadable(bundle)) {
        all.addAll(read(bundle));
        break;
      }
    }
    return all;
  }

  private static boolean isReadable(Path file) {
    return Files.isRegularFile(file) && Files.isReadable(file);
  }

  private static List<X509Certificate> read(Path bundle) throws IOException, CertificateException {
    if (Files.size(bundle) > MAX_BUNDLE_BYTES) {
      throw new IOException("%s is larger than %d MiB".formatted(bundle, MAX_BUNDLE_BYTES >> 20));
    }
    String text = Files.readString(bundle, ISO_8859_1);
    CertificateFactory factory = CertificateFactory.getInstance("X.509");
    List<X509Certificate> found = new ArrayList<>();
    for (MatchResult block : BLOCK.matcher(text).results().toList()) {
      try {
        byte[] der = Base64.getMimeDecoder().decode(block.group(1));
        found.add((X509Certificate) factory.generateCertificate(new ByteArrayInputStream(der)));
      } catch (CertificateException | IllegalArgumentException _) {
        // Java is stricter than OpenSSL, and one such certificate must not cost all the others.
      }
    }
    return found;
  }
}
