package org.beaconrelay.app.pki;

import java.io.IOException;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import org.beaconrelay.app.terminal.ExitCode;
import org.beaconrelay.app.terminal.Terminal;
import org.beaconrelay.identity.BridgeIdentity;
import org.beaconrelay.identity.InvitedBroker;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;

/// `beacon brokers`: lists the brokers that were invited.
@Command(
    name = "brokers",
    header = "List the brokers that were invited.",
    description = "Prints what each may use, until when, and when it was last connected.",
    exitCodeList = {"0:printed", "64:wrong command line", "1:the list cannot be read"},
    footer = {"  beacon brokers --identity /var/lib/beacon-bridge"})
public final class BrokersCommand extends IdentityCommand {
  private static final String LINE = "%-20s %-9s %-20s %-20s %s";

  @Override
  int run(BridgeIdentity identity, Terminal terminal) throws IOException {
    if (!identity.isVouchedFor()) {
      terminal.warn(
          "no node of the store has said in sys/health that it is active, on a connection that"
              + " stays open. So this list may be a standby's old copy");
    }
    List<InvitedBroker> brokers = identity.all();
    if (brokers.isEmpty()) {
      terminal.inform("no broker was invited yet: beacon invite NAME");
      return ExitCode.OK;
    }
    Instant now = Instant.now();
    terminal.print(LINE.formatted("NAME", "STATE", "UNTIL", "LAST SEEN", "SERVICES"));
    for (InvitedBroker broker : brokers) {
      Instant certified = broker.certifiedUntil();
      terminal.print(
          LINE.formatted(
              broker.name(),
              broker.state(now),
              time(certified == null || broker.reusable() ? broker.invitedUntil() : certified),
              time(broker.seen()),
              (broker.awaitsServices()
                      ? "all, until a bridge records its own"
                      : broker.serviceList())
                  + (broker.login() == null ? "" : " (login %s)".formatted(broker.login()))));
    }
    return ExitCode.OK;
  }

  private static String time(@Nullable Instant instant) {
    return instant == null ? "never" : instant.truncatedTo(ChronoUnit.SECONDS).toString();
  }
}
