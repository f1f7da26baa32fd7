package org.beaconrelay.app.pki;

import java.io.IOException;
import org.beaconrelay.app.terminal.ExitCode;
import org.beaconrelay.app.terminal.IoProblems;
import org.beaconrelay.app.terminal.Terminal;
import org.beaconrelay.endpoint.enrol.BridgeIdentity;
import org.beaconrelay.endpoint.pki.PkiException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/// `beacon revoke NAME`: locks a broker out.
@Command(
    name = "revoke",
    header = "Lock a broker out.",
    description = {
      "Closes its connections, and no longer accepts its certificate. A new invitation",
      "lets it in again."
    },
    exitCodeList = {
      "0:locked out",
      "64:wrong command line",
      "1:there is no such broker, or it still has access"
    },
    footer = {"  beacon revoke cluster-eu-1 --identity /var/lib/beacon-bridge"})
public final class RevokeCommand extends IdentityCommand {
  @Parameters(paramLabel = "NAME", description = "A name in the list of `beacon brokers`.")
  private String name;

  @Override
  boolean changes() {
    return true;
  }

  @Override
  int run(BridgeIdentity identity, Terminal terminal) throws PkiException {
    if (!revoke(identity)) {
      throw new PkiException("there is no such broker. `beacon brokers` lists them");
    }
    terminal.inform(
        "broker %s is locked out. Bridges end its connections within %d seconds"
            .formatted(name, identity.revocationTime().toSeconds()));
    return ExitCode.OK;
  }

  @Override
  String consequence() {
    return ". The broker still has access";
  }

  private boolean revoke(BridgeIdentity identity) throws PkiException {
    try {
      return identity.revoke(name);
    } catch (IOException e) {
      throw new PkiException(
          "broker %s still has access, because the identity cannot be changed: %s"
              .formatted(name, IoProblems.text(e)));
    }
  }
}
