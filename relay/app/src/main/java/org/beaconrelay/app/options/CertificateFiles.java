package org.beaconrelay.app.options;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import org.beaconrelay.app.values.BadValueException;
import org.beaconrelay.base.pki.CertificateFile;
import org.beaconrelay.base.pki.KeyedCertificate;
import org.beaconrelay.base.pki.PkiException;
import org.beaconrelay.base.pki.PrivateKeyFile;
import org.jspecify.annotations.Nullable;

/// The PEM files of a certificate chain and its private key.
public record CertificateFiles(Path chain, Path key) {
  /// The files and their content.
  public record Content(CertificateFiles files, KeyedCertificate certificate) {}

  /// Reads two files, and reports problems under the names of two options.
  ///
  /// @return null if there are problems, or one of the two is null
  public static @Nullable Content read(
      Findings findings,
      Option<?> chainOption,
      @Nullable Path chainFile,
      Option<?> keyOption,
      @Nullable Path keyFile) {
    List<X509Certificate> chain =
        findings.readFile(chainOption, chainFile, CertificateFile::readChain);
    PrivateKey key = findings.readFile(keyOption, keyFile, PrivateKeyFile::read);
    if (keyFile != null) {
      warnIfReadableByOthers(findings::warn, "private key", keyFile);
    }
    if (chainFile == null || keyFile == null || chain == null || key == null) {
      return null;
    }
    KeyedCertificate certificate =
        findings.readFile(keyOption, keyFile, _ -> KeyedCertificate.of(key, chain));
    return certificate == null
        ? null
        : new Content(new CertificateFiles(chainFile, keyFile), certificate);
  }

  /// Reads the CAs in the file of an option.
  ///
  /// @return null if there are problems, or the file is null
  public static @Nullable List<X509Certificate> authorities(
      Findings findings, Option<Path> option, @Nullable Path file) {
    return findings.read(
        option, file, path -> CertificateFile.readAuthorities(path, findings::warn));
  }

  /// Reads them again.
  ///
  /// @throws BadValueException naming the file that is at fault
  public KeyedCertificate read() throws BadValueException {
    List<X509Certificate> certificates = adviceOn(chain, CertificateFile::readChain);
    PrivateKey privateKey = adviceOn(key, PrivateKeyFile::read);
    return adviceOn(key, _ -> KeyedCertificate.of(privateKey, certificates));
  }

  /// Reads a file, and puts its name in front of a problem.
  public static <T> T adviceOn(Path file, Findings.Reader<Path, T> reader)
      throws BadValueException {
    try {
      return reader.read(file);
    } catch (PkiException e) {
      throw new BadValueException(file + ": " + e.problem());
    }
  }

  /// Warns if every user of the host can read a secret: the file itself, and its directory.
  ///
  /// @param secret the noun for its content
  public static void warnIfReadableByOthers(Consumer<String> warnings, String secret, Path file) {
    try {
      Path directory = Objects.requireNonNull(file.toAbsolutePath().getParent());
      if (Files.getPosixFilePermissions(file).contains(PosixFilePermission.OTHERS_READ)
          && Files.getPosixFilePermissions(directory)
              .contains(PosixFilePermission.OTHERS_EXECUTE)) {
        warnings.accept(
            "every user of this host can read the %s %s: run chmod o-rwx %2$s"
                .formatted(secret, file));
      }
    } catch (IOException | UnsupportedOperationException _) {
      // There is no such file, or it is on a file system without permissions.
    }
  }
}
