package org.beaconrelay.app.store;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.beaconrelay.app.options.CertificateFiles;
import org.beaconrelay.app.options.Findings;
import org.beaconrelay.app.options.Option;
import org.beaconrelay.app.options.OptionReader;
import org.beaconrelay.app.options.OptionValues;
import org.beaconrelay.app.options.StoreOptions;
import org.beaconrelay.app.values.BadValueException;
import org.beaconrelay.base.pki.KeyedCertificate;
import org.beaconrelay.identity.store.ClientCertificate;
import org.beaconrelay.identity.store.Credential;
import org.jspecify.annotations.Nullable;

/// The client certificate for the store and for health checks: from options, or else from the
/// variables of `bao` and `vault`.
public record ClientCertificateConfig(@Nullable Path chain, @Nullable Path key) {
  static final List<Option<Path>> OPTIONS =
      List.of(StoreOptions.CLIENT_CERT, StoreOptions.CLIENT_KEY);

  /// @param hasTlsServer whether the store or a health check has TLS
  public static ClientCertificateConfig parse(OptionReader in, boolean hasTlsServer) {
    if (!hasTlsServer) {
      for (Option<Path> option : OPTIONS) {
        in.refuse(
            option,
            "has no effect without an https:// address in --identity-store or --health-check");
      }
      return new ClientCertificateConfig(null, null);
    }
    in.requireTogether(StoreOptions.CLIENT_CERT, StoreOptions.CLIENT_KEY);
    return new ClientCertificateConfig(
        in.find(StoreOptions.CLIENT_CERT), in.find(StoreOptions.CLIENT_KEY));
  }

  public ClientCertificate load(boolean hasTlsServer, Findings findings) {
    if (hasTlsServer && OPTIONS.stream().noneMatch(findings::isGiven)) {
      return ofShell(findings);
    }
    CertificateFiles.Content given =
        CertificateFiles.read(
            findings, StoreOptions.CLIENT_CERT, chain, StoreOptions.CLIENT_KEY, key);
    return given == null ? ClientCertificate.NONE : renewed(given.certificate(), given.files());
  }

  /// Whether an option or a variable names one.
  public static boolean isGiven(OptionValues values) {
    return values.isGiven(StoreOptions.CLIENT_CERT)
        || StoreShell.variable("CLIENT_CERT", values.environment()) != null;
  }

  /// The variables can be there for other programs, so a wrong one stops nothing. No message shows
  /// their values, which could be the key itself.
  private static ClientCertificate ofShell(Findings findings) {
    Map<String, String> shell = findings.values().environment();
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
        CertificateFiles.warnIfReadableByOthers(findings::warn, "private key", files.key());
        return renewed(files.read(), files);
      }
    } catch (BadValueException e) {
      problem = String.valueOf(e.getMessage());
    } catch (InvalidPathException _) {
      // No file has such a name.
    }
    findings.warn("the client certificate of %s is not used: %s".formatted(chain, problem));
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
