package org.beaconrelay.app.store;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.beaconrelay.app.options.BridgeOptions;
import org.beaconrelay.app.options.CertificateFiles;
import org.beaconrelay.app.options.Option;
import org.beaconrelay.app.options.OptionValues;
import org.beaconrelay.app.options.StoreOptions;
import org.beaconrelay.app.values.BadValueException;
import org.beaconrelay.app.values.HealthUrl;
import org.beaconrelay.base.pki.KeyedCertificate;
import org.beaconrelay.identity.store.ClientCertificate;
import org.beaconrelay.identity.store.Credential;

/// The reader of the client certificate for the store and for health checks: from options, or else
/// from the variables of `bao` and `vault`.
public final class ClientCertificates {
  static final List<Option<Path>> OPTIONS =
      List.of(StoreOptions.CLIENT_CERT, StoreOptions.CLIENT_KEY);

  private ClientCertificates() {}

  public static ClientCertificate read(OptionValues values) {
    if (!hasTlsServer(values.again())) {
      OPTIONS.forEach(
          option ->
              values.refuse(
                  option,
                  "has no effect without an https:// address in --identity-store or"
                      + " --health-check"));
      return ClientCertificate.NONE;
    }
    if (OPTIONS.stream().noneMatch(values::isGiven)) {
      return ofShell(values);
    }
    values.requireTogether(StoreOptions.CLIENT_CERT, StoreOptions.CLIENT_KEY);
    CertificateFiles.Content given =
        CertificateFiles.read(values, StoreOptions.CLIENT_CERT, StoreOptions.CLIENT_KEY);
    return given == null ? ClientCertificate.NONE : renewed(given.certificate(), given.files());
  }

  /// Like [#read], for a reload. It keeps a certificate that is still needed, because that can be
  /// from a pipe.
  public static ClientCertificate readAgain(OptionValues values, ClientCertificate inUse) {
    return !inUse.equals(ClientCertificate.NONE) && hasTlsServer(values.again())
        ? inUse
        : read(values);
  }

  /// Whether an option or a variable names one.
  public static boolean isGiven(OptionValues values) {
    return values.isGiven(StoreOptions.CLIENT_CERT)
        || StoreShell.variable("CLIENT_CERT", values.environment()) != null;
  }

  private static boolean hasTlsServer(OptionValues values) {
    return Stream.concat(
            Stream.ofNullable(values.find(StoreOptions.ADDRESS)),
            values.get(BridgeOptions.HEALTH_CHECKS).stream().map(HealthUrl::url))
        .anyMatch(url -> "https".equalsIgnoreCase(url.getScheme()));
  }

  /// The variables can be there for other programs, so a wrong one stops nothing. No message shows
  /// their values, which could be the key itself.
  private static ClientCertificate ofShell(OptionValues values) {
    Map<String, String> shell = values.environment();
    String chain = StoreShell.variable("CLIENT_CERT", shell);
    String key = StoreShell.variable("CLIENT_KEY", shell);
    if (chain == null) {
      return ClientCertificate.NONE;
    }
    String problem = "it and the variable for its key must name two files";
    try {
      CertificateFiles files =
          new CertificateFiles(
              Path.of(shell.getOrDefault(chain, "")),
              Path.of(key == null ? "" : shell.getOrDefault(key, "")));
      if (key != null && Files.exists(files.chain()) && Files.exists(files.key())) {
        CertificateFiles.warnIfReadableByOthers(values::warn, "private key", files.key());
        return renewed(files.read(), files);
      }
    } catch (BadValueException e) {
      problem = String.valueOf(e.getMessage());
    } catch (InvalidPathException _) {
      // No file has such a name.
    }
    values.warn("the client certificate of %s is not used: %s".formatted(chain, problem));
    return ClientCertificate.NONE;
  }

  private static ClientCertificate renewed(KeyedCertificate first, CertificateFiles files) {
    if (Credential.isPipe(files.chain()) || Credential.isPipe(files.key())) {
      return new ClientCertificate(first, null, List.of());
    }
    return new ClientCertificate(
        first,
        () -> {
          try {
            return files.read();
          } catch (BadValueException e) {
            throw new IOException(e.getMessage(), e);
          }
        },
        List.of(files.chain(), files.key()));
  }
}
