package org.beaconrelay.app.endpoint;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.beaconrelay.app.options.CertificateFiles;
import org.beaconrelay.app.reload.WithdrawalNotice;
import org.beaconrelay.app.supervisor.FileWatch;
import org.beaconrelay.app.terminal.Terminal;
import org.beaconrelay.app.values.BadValueException;
import org.beaconrelay.base.pki.CertificateFile;
import org.beaconrelay.endpoint.Endpoint;
import org.beaconrelay.endpoint.broker.Broker;
import org.beaconrelay.endpoint.tls.EndpointIdentity;
import org.beaconrelay.protocol.Role;

/// The reader that reloads `--ca`, `--cert`, `--key` and `--relay-ca` when their files change.
///
/// **Thread:** confined to one at a time.
final class CertificateRenewal implements FileWatch.Reader {
  private final Endpoint endpoint;
  private final Terminal terminal;
  private final ConfigInUse config;

  private CertificateRenewal(ConfigInUse config, Endpoint endpoint, Terminal terminal) {
    this.config = config;
    this.endpoint = endpoint;
    this.terminal = terminal;
  }

  static FileWatch watch(ConfigInUse config, Endpoint endpoint, Terminal terminal) {
    CheckedEndpoint inUse = config.get();
    List<Path> files =
        Stream.concat(
                inUse.identity().files().stream().flatMap(IdentityConfig.PemFiles::all),
                Stream.ofNullable(inUse.config().relayCa()))
            .toList();
    return new FileWatch(
        files,
        new CertificateRenewal(config, endpoint, terminal),
        problem -> terminal.warn("the old certificates stay in use: " + problem));
  }

  @Override
  public void read() throws BadValueException {
    config.update(this::renew);
  }

  private CheckedEndpoint renew(CheckedEndpoint inUse) throws BadValueException {
    if (inUse.role() == Role.BRIDGE) {
      checkBridgeCas(inUse);
    }
    List<String> warnings = new ArrayList<>();
    CheckedEndpoint renewed = inUse.readAgain(Map.of(), warnings::add);
    if (renewed.identities().equals(inUse.identities()) && renewed.trust().equals(inUse.trust())) {
      return inUse;
    }
    for (int i = 0; i < renewed.identities().size(); i++) {
      String namesFault = renewed.identities().get(i).namesFault();
      if (namesFault != null && inUse.identities().get(i).namesFault() == null) {
        throw new BadValueException("the certificate of --cert " + namesFault);
      }
    }
    try {
      for (EndpointIdentity identity : renewed.identities()) {
        if (endpoint instanceof Broker broker && !identity.bridgeCa().equals(broker.bridgeCa())) {
          int open = broker.openConnections();
          broker.changeCa(identity, renewed.trust(), renewed.config().drainTimeout());
          WithdrawalNotice.log(open, "connection", renewed.config().drainTimeout(), terminal);
        } else {
          endpoint.renew(identity, renewed.trust());
        }
      }
    } catch (IOException | IllegalArgumentException e) {
      throw new BadValueException(String.valueOf(e.getMessage()));
    }
    warnings.forEach(terminal::warn);
    terminal.inform(
        "the certificates have changed: they are valid until "
            + endpoint.status().certificateExpires());
    return renewed;
  }

  /// Rejects a new bridge CA: it has another info_hash, which the brokers do not announce yet. A
  /// broker may change its CA at any time.
  private static void checkBridgeCas(CheckedEndpoint inUse) throws BadValueException {
    for (int i = 0; i < inUse.identities().size(); i++) {
      Path file = Objects.requireNonNull(inUse.identity().files().get(i).ca());
      if (!CertificateFiles.adviceOn(file, CertificateFile::read)
          .equals(inUse.identities().get(i).bridgeCa())) {
        throw new BadValueException(
            file
                + " is another bridge CA now. Restart the bridge with both: --ca OLD --ca NEW, and"
                + " --cert and --key in the same order");
      }
    }
  }
}
