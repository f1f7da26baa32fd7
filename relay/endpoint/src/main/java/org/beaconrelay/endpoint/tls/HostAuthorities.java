package org.beaconrelay.endpoint.tls;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509TrustManager;
import org.beaconrelay.base.pki.CertificateFile;

/// The certificate authorities that this host trusts. They come from SSL_CERT_FILE, as for OpenSSL,
/// or else from the host's bundle and from this Java. The runtime of the packages has none of its
/// own, but a bundle for hosts without one.
public final class HostAuthorities {
  /// Debian and Alpine, Red Hat, SUSE, and the packages.
  private static final List<Path> BUNDLES =
      List.of(
          Path.of("/etc/ssl/certs/ca-certificates.crt"),
          Path.of("/etc/pki/tls/certs/ca-bundle.crt"),
          Path.of("/etc/ssl/ca-bundle.pem"),
          Path.of(System.getProperty("java.home"), "lib/security/ca-certificates.crt"));

  private static final int MAX_BUNDLE_BYTES = 16 << 20;

  private HostAuthorities() {}

  public static List<X509Certificate> load() throws IOException, GeneralSecurityException {
    return load(named(), bundles());
  }

  /// The file that [#load] reads, if there is one.
  public static Optional<Path> file() {
    return file(named(), bundles());
  }

  private static String named() {
    return System.getenv().getOrDefault("SSL_CERT_FILE", "");
  }

  private static List<Path> bundles() {
    return System.getProperty("javax.net.ssl.trustStore") == null ? BUNDLES : List.of();
  }

  private static Optional<Path> file(String named, List<Path> bundles) {
    return (named.isEmpty() ? bundles : List.of(Path.of(named)))
        .stream().filter(file -> Files.isRegularFile(file) && Files.isReadable(file)).findFirst();
  }

  /// @param named the value of SSL_CERT_FILE
  /// @param bundles the first one that can be read is used
  static List<X509Certificate> load(String named, List<Path> bundles)
      throws IOException, GeneralSecurityException {
    Optional<Path> file = file(named, bundles);
    List<String> skipped = new ArrayList<>();
    List<X509Certificate> found = file.isPresent() ? read(file.get(), skipped::add) : List.of();
    if (!named.isEmpty()) {
      if (found.isEmpty()) {
        throw new IOException(
            "SSL_CERT_FILE names %s, which %s%s"
                .formatted(
                    named,
                    file.isPresent() ? "has no certificate (PEM)" : "cannot be read",
                    skipped.isEmpty() ? "" : ". " + skipped.getFirst()));
      }
      return found;
    }
    TrustManagerFactory java = TrustManagerFactory.getInstance("PKIX");
    java.init((KeyStore) null);
    List<X509Certificate> all =
        new ArrayList<>(
            List.of(((X509TrustManager) java.getTrustManagers()[0]).getAcceptedIssuers()));
    all.addAll(found);
    return all;
  }

  /// Reads [#file].
  ///
  /// @param warnings gets a line for each certificate that is skipped
  public static List<X509Certificate> read(Path bundle, Consumer<String> warnings)
      throws IOException {
    if (Files.size(bundle) > MAX_BUNDLE_BYTES) {
      throw new IOException("%s is larger than %d MiB".formatted(bundle, MAX_BUNDLE_BYTES >> 20));
    }
    return CertificateFile.readHostBundle(bundle, warnings);
  }
}
