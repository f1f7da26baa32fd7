package org.beaconrelay.app.commands.relay;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import org.beaconrelay.app.options.CertificateFiles;
import org.beaconrelay.app.options.Findings;
import org.beaconrelay.app.options.RelayOptions;
import org.beaconrelay.app.supervisor.ExpiryWarnings;
import org.beaconrelay.base.files.GitIgnore;
import org.beaconrelay.base.files.SecretFile;
import org.beaconrelay.base.pki.KeyedCertificateFile;
import org.beaconrelay.base.pki.Validity;
import org.jspecify.annotations.Nullable;

/// The outer TLS of a relay.
sealed interface RelayTls {
  String FILE_NAME = "relay.pem";

  /// Links are plain TCP.
  record Off() implements RelayTls {}

  /// A self-signed certificate.
  ///
  /// @param directory keeps it with its key, so that the pins of endpoints stay valid when the
  ///   relay restarts; null if the next start makes another
  record OwnMaking(RelayIdentity identity, @Nullable Path directory) implements RelayTls {}

  /// A certificate from files, which is reloaded when they change.
  record FromFiles(RelayIdentity identity, CertificateFiles files) implements RelayTls {}

  /// Its name in the lines `config` and `ready`.
  default String label() {
    return switch (this) {
      case Off() -> "off";
      case OwnMaking _ -> "self-signed";
      case FromFiles _ -> "certificate";
    };
  }

  default @Nullable RelayIdentity identity() {
    return switch (this) {
      case Off() -> null;
      case OwnMaking(RelayIdentity identity, Path _) -> identity;
      case FromFiles(RelayIdentity identity, CertificateFiles _) -> identity;
    };
  }

  /// The SHA-256 of the certificate, which endpoints can pin: 64 hex digits, or null if there is no
  /// certificate. Waits until it is created.
  default @Nullable String sha256() {
    RelayIdentity identity = identity();
    return identity == null ? null : identity.sha256();
  }

  /// The warning before the certificate expires; `%s` stands for the time.
  default String expiryAdvice() {
    return this instanceof FromFiles
        ? "the certificate of --tls-cert expires at %s. Replace it"
        : "the self-signed certificate expires at %s. Delete it from the directory of --identity,"
            + " restart the relay, and give the endpoints the new --relay-pin";
  }

  /// Reads the certificate, or begins to create one.
  ///
  /// @return usable only if `findings` has no problems afterwards
  static RelayTls load(TlsConfig config, Findings findings) {
    return switch (config.kind()) {
      case OFF -> new Off();
      case SELF_SIGNED -> ofOwnMaking(config.directory(), findings);
      case FILES -> fromFiles(config, findings);
    };
  }

  private static RelayTls ofOwnMaking(@Nullable Path directory, Findings findings) {
    if (directory == null || !file(directory).exists()) {
      return new OwnMaking(RelayIdentity.ofOwnMaking(), directory);
    }
    KeyedCertificateFile file = file(directory);
    RelayIdentity kept =
        findings.read(
            RelayOptions.IDENTITY,
            directory,
            _ -> new RelayIdentity(CertificateFiles.adviceOn(file.path(), _ -> file.read())));
    if (kept == null) {
      return new Off();
    }
    RelayTls tls = new OwnMaking(kept, directory);
    warnOfExpiry(tls, kept, findings);
    return tls;
  }

  /// Writes a new certificate to the file that keeps it, if there is one.
  default void keep() throws IOException {
    Path directory = directoryToWrite();
    RelayIdentity identity = identity();
    if (directory != null && identity != null) {
      SecretFile.createDirectory(directory);
      GitIgnore.add(directory, FILE_NAME);
      file(directory).write(identity.certificate());
    }
  }

  /// Where [#keep] writes; null if it writes nothing.
  default @Nullable Path directoryToWrite() {
    return this instanceof OwnMaking(RelayIdentity _, Path directory)
            && directory != null
            && !file(directory).exists()
        ? directory
        : null;
  }

  private static KeyedCertificateFile file(Path directory) {
    return new KeyedCertificateFile(directory.resolve(FILE_NAME));
  }

  private static RelayTls fromFiles(TlsConfig config, Findings findings) {
    CertificateFiles.Content read =
        CertificateFiles.read(
            findings, RelayOptions.TLS_CERT, config.chain(), RelayOptions.TLS_KEY, config.key());
    if (read == null) {
      return new Off();
    }
    Instant now = Instant.now();
    String fault = Validity.fault(read.certificate().certificate(), now);
    if (fault != null) {
      findings.warn(
          "the certificate %s %s; only endpoints that pin it accept it"
              .formatted(read.files().chain(), fault));
    }
    RelayIdentity identity =
        findings.read(RelayOptions.TLS_CERT, read.certificate(), RelayIdentity::new);
    if (identity == null) {
      return new Off();
    }
    RelayTls tls = new FromFiles(identity, read.files());
    if (fault == null) {
      warnOfExpiry(tls, identity, findings);
    }
    findings.show(RelayOptions.TLS, tls.label());
    return tls;
  }

  private static void warnOfExpiry(RelayTls tls, RelayIdentity identity, Findings findings) {
    if (ExpiryWarnings.isDue(identity.certificate().certificate(), Instant.now())) {
      findings.warn(tls.expiryAdvice().formatted(identity.expires()));
    }
  }
}
