package org.beaconrelay.app.report;

import java.util.List;
import org.beaconrelay.app.terminal.Subcommand;
import org.beaconrelay.app.terminal.Terminal;
import org.beaconrelay.endpoint.net.HostPort;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParseResult;

/// `beacon status`: prints what a running bridge, broker or relay is doing.
@Command(
    name = "status",
    header = "Print what a running bridge or broker is doing.",
    description = {
      "Prints what it is connected to and since when, how many connections are open, and",
      "what has failed last. Start the bridge or broker with --admin for that. For a relay,",
      "it prints a summary."
    },
    exitCodeList = {
      "0:printed",
      "64:wrong command line",
      "69:the admin port cannot be reached",
      "1:the process is on another host or sent no valid answer, or the output cannot be written"
    },
    footer = {"  beacon status", "  beacon status --admin 127.0.0.1:9444 --json"})
public final class StatusCommand implements Subcommand {
  /// Where the packages let a broker and a relay listen.
  private static final List<HostPort> OTHERS =
      List.of(new HostPort("127.0.0.1", 9445), new HostPort("127.0.0.1", 9443));

  @Option(
      names = "--admin",
      paramLabel = "HOST:PORT",
      defaultValue = "${env:BEACON_ADMIN:-127.0.0.1:9444}",
      converter = AdminClient.Ports.class,
      description =
          "Admin port: the value of the process's own `--admin`. The `ready` line shows it."
              + " `BEACON_ADMIN` changes the default. Without both, a broker at port 9445 or a"
              + " relay at 9443 answers if there is no bridge.")
  private HostPort admin;

  @Option(names = "--json", description = "Print JSON.")
  private boolean json;

  @Override
  public int run(ParseResult arguments, Terminal terminal) {
    boolean isGiven =
        arguments.hasMatchedOption("--admin") || terminal.environment().containsKey("BEACON_ADMIN");
    return AdminClient.show(
        isGiven ? admin : AdminClient.firstOpen(admin, OTHERS),
        json ? "/status" : "/status.txt",
        terminal,
        terminal::copy);
  }
}
