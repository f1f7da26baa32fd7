package org.beaconrelay.app.commands;

import java.io.IOException;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.beaconrelay.app.endpoint.RelayNames;
import org.beaconrelay.app.identity.IdentityCommand;
import org.beaconrelay.app.identity.StoreFlags;
import org.beaconrelay.app.options.EndpointOptions;
import org.beaconrelay.app.options.OptionValues;
import org.beaconrelay.app.terminal.ExitCode;
import org.beaconrelay.app.terminal.Terminal;
import org.beaconrelay.base.net.HostPort;
import org.beaconrelay.base.text.JsonText;
import org.beaconrelay.identity.BridgeIdentity;
import org.beaconrelay.identity.InvitedBroker;
import org.beaconrelay.identity.directory.BridgeFolder;
import org.beaconrelay.identity.invitation.OptionsReport;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParseResult;

/// `beacon brokers`: lists the brokers that were invited.
@Command(
    name = "brokers",
    header = "List the brokers that were invited.",
    description = {
      "Prints what each may use, until when, when it was last connected, and whether it",
      "has the current relay options."
    },
    exitCodeList = {"0:printed", "64:wrong command line", "1:the list cannot be read"},
    footer = {"  beacon brokers --identity /var/lib/beacon-bridge"})
public final class BrokersCommand extends IdentityCommand {
  private static final String LINE = "%-20s %-9s %-20s %-20s %-14s %s";

  @Option(names = "--json", description = "Print JSON.")
  private boolean json;

  /// The relay options in the bridge's configuration; null if that is not at hand.
  private @Nullable Map<String, String> configured;

  @Override
  public int run(ParseResult arguments, Terminal terminal) {
    OptionValues bridge = StoreFlags.readBridge(arguments, terminal).values();
    List<HostPort> relays = bridge.find(EndpointOptions.RELAYS);
    List<String> pins = bridge.get(EndpointOptions.RELAY_PIN, List.of());
    configured =
        relays == null
            ? null
            : new RelayNames(relays, pins).passedOn(bridge.get(EndpointOptions.RELAY_TLS));
    return super.run(arguments, terminal);
  }

  @Override
  protected int run(BridgeIdentity identity, Terminal terminal) throws IOException {
    if (!identity.isVouchedFor()) {
      terminal.warn(
          "no node of the store has said in sys/health that it is active, on a connection that"
              + " stays open. So this list may be a standby's old copy");
    }
    List<InvitedBroker> brokers = identity.all();
    Map<String, String> relay = identity.relay();
    String current = isCurrent(relay, identity, terminal) ? OptionsReport.of(relay) : null;
    Instant now = Instant.now();
    if (json) {
      List<?> rows = brokers.stream().map(broker -> jsonOf(broker, current, now)).toList();
      terminal.out().print(JsonText.line(JsonText.object("relay_options", relay, "brokers", rows)));
    } else if (brokers.isEmpty()) {
      terminal.inform("no broker was invited yet: beacon invite NAME");
    } else {
      printTable(brokers, current, now, terminal);
    }
    return ExitCode.OK;
  }

  /// Whether the saved relay options are the current ones. They are not if the operator has added a
  /// pin that no bridge has saved yet.
  private boolean isCurrent(Map<String, String> saved, BridgeIdentity identity, Terminal terminal) {
    if (configured != null
        && !saved.isEmpty()
        && !OptionsReport.of(configured).equals(OptionsReport.of(saved))) {
      terminal.warn(
          "brokers get other relay options than the configuration of this bridge has, so it is"
              + " unknown who has the current ones. Give all bridges the same, reload them, and"
              + " see that they connect to each relay");
      return false;
    }
    return identity.isVouchedFor()
        && !(identity instanceof BridgeFolder folder && folder.isImported());
  }

  private static void printTable(
      List<InvitedBroker> brokers, @Nullable String current, Instant now, Terminal terminal) {
    terminal.print(
        LINE.formatted("NAME", "STATE", "UNTIL", "LAST SEEN", "SERVICES", "RELAY OPTIONS"));
    for (InvitedBroker broker : brokers) {
      terminal.print(
          LINE.formatted(
              broker.name(),
              broker.state(now),
              time(endOf(broker)),
              Objects.requireNonNullElse(time(broker.seen()), "never"),
              (broker.awaitsServices()
                      ? "all, until a bridge records its own"
                      : broker.serviceList())
                  + (broker.login() == null ? "" : " (login %s)".formatted(broker.login())),
              broker.relayState(current, now)));
    }
  }

  private static Map<String, Object> jsonOf(
      InvitedBroker broker, @Nullable String current, Instant now) {
    Set<String> services = broker.serviceList().allowed();
    return JsonText.object(
        "name", broker.name(),
        "state", broker.state(now),
        "until", time(endOf(broker)),
        "last_seen", time(broker.seen()),
        "all_services", services.isEmpty(),
        "services", services,
        "awaits_services", broker.awaitsServices(),
        "reusable", broker.reusable(),
        "login", Objects.toString(broker.login(), null),
        "relay_options", broker.relayState(current, now));
  }

  private static Instant endOf(InvitedBroker broker) {
    Instant certified = broker.certifiedUntil();
    return certified == null || broker.reusable() ? broker.invitedUntil() : certified;
  }

  private static @Nullable String time(@Nullable Instant instant) {
    return instant == null ? null : instant.truncatedTo(ChronoUnit.SECONDS).toString();
  }
}
