package org.beaconrelay.app.endpoint;

import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import org.beaconrelay.app.options.CertificateFiles;
import org.beaconrelay.app.options.EndpointOptions;
import org.beaconrelay.app.options.Findings;
import org.beaconrelay.app.supervisor.ExpiryWarnings;
import org.beaconrelay.app.values.BadValueException;
import org.beaconrelay.base.pki.CertificateFile;
import org.beaconrelay.base.pki.PkiException;
import org.beaconrelay.base.pki.Validity;
import org.beaconrelay.base.text.Enums;
import org.beaconrelay.base.text.Quoted;
import org.beaconrelay.endpoint.tls.EndpointIdentity;
import org.jspecify.annotations.Nullable;

/// The reader of the files of `--ca`, `--cert` and `--key`.
record IdentityReader(IdentityConfig config, Findings findings, Instant now) {
  /// @return one identity for each bridge CA, or null if there are problems
  static @Nullable List<EndpointIdentity> read(IdentityConfig config, Findings findings) {
    IdentityReader reader = new IdentityReader(config, findings, Instant.now());
    List<EndpointIdentity> identities =
        config.files().stream().map(reader::read).filter(Objects::nonNull).toList();
    if (identities.stream().map(EndpointIdentity::bridgeCa).distinct().count()
        < identities.size()) {
      findings.refuse(EndpointOptions.CA, "both files have the same CA: remove one of them");
    }
    boolean isWhole = !identities.isEmpty() && identities.size() == config.files().size();
    return isWhole || config.isKept() ? identities : null;
  }

  private @Nullable EndpointIdentity read(IdentityConfig.PemFiles files) {
    X509Certificate bridgeCa =
        findings.readFile(EndpointOptions.CA, files.ca(), this::readAuthority);
    CertificateFiles.Content own =
        CertificateFiles.read(
            findings, EndpointOptions.CERT, files.chain(), EndpointOptions.KEY, files.key());
    if (bridgeCa == null || own == null) {
      return null;
    }
    EndpointIdentity identity =
        new EndpointIdentity(
            bridgeCa, own.certificate().chain(), own.certificate().key(), config.showNames());
    if (findings.readFile(EndpointOptions.CERT, own.files().chain(), _ -> check(identity))
        == null) {
      return null;
    }
    warn(identity);
    return identity;
  }

  private void warn(EndpointIdentity identity) {
    String namesFault = identity.namesFault();
    if (namesFault != null) {
      findings.warn(Quoted.plain("the certificate of --cert " + namesFault));
    }
    X509Certificate bridgeCa = identity.bridgeCa();
    if (ExpiryWarnings.isDue(bridgeCa, now)) {
      findings.warn(
          "the bridge CA of --ca expires at %s. Create a new CA, issue new certificates to the bridge"
                  .formatted(bridgeCa.getNotAfter().toInstant())
              + " and its brokers, and restart them");
    }
    X509Certificate own = identity.chain().getFirst();
    if (ExpiryWarnings.isDue(own, now)) {
      findings.warn(
          "the certificate of --cert expires at %s. Replace it"
              .formatted(own.getNotAfter().toInstant()));
    }
  }

  private X509Certificate readAuthority(Path file) throws BadValueException, PkiException {
    X509Certificate authority = CertificateFile.read(file);
    String fault = Validity.fault(authority, now);
    if (fault != null) {
      throw new BadValueException(
          fault + "; give a CA that is valid now, and a certificate that it has issued");
    }
    return authority;
  }

  private EndpointIdentity check(EndpointIdentity identity) throws BadValueException {
    String fault = identity.fault(config.role(), now);
    if (fault != null) {
      throw new BadValueException(
          "%s; give one that the CA of --ca has issued for a %s"
              .formatted(Quoted.plain(fault), Enums.word(config.role())));
    }
    return identity;
  }
}
