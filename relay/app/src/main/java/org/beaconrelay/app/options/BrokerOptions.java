package org.beaconrelay.app.options;

import static org.beaconrelay.app.options.OptionGroup.CONNECTIONS;
import static org.beaconrelay.app.options.OptionGroup.IDENTITY;
import static org.beaconrelay.app.options.OptionGroup.TIMES;

import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.beaconrelay.app.values.FileModes;
import org.beaconrelay.app.values.ServiceAddresses;
import org.beaconrelay.app.values.ValueType;
import org.beaconrelay.endpoint.broker.Listener;

/// The options of `beacon broker`.
public final class BrokerOptions {
  public static final OptionSet ALL = new OptionSet(EndpointOptions.ALL);

  /// An announce has 32 bits for the milliseconds.
  private static final Duration MAX_WAIT_TIMEOUT = Duration.ofMillis(0xFFFF_FFFFL);

  public static final Option<List<Listener>> LISTEN =
      ALL.addRequired(CONNECTIONS, "listen", ServiceAddresses.LISTENERS)
          .help(
              "Address for callers, `HOST:PORT` or `unix:PATH`, and the name of its service, as in"
                  + " `127.0.0.1:8200=vault`. Anyone who reaches it reaches the service: bind it to"
                  + " loopback or a restricted network. Port 0 picks a free port; the `ready` line"
                  + " shows it.");

  public static final Option<Set<PosixFilePermission>> SOCKET_MODE =
      ALL.addDerived(CONNECTIONS, "socket-mode", FileModes.TYPE, "umask")
          .help(
              "Permissions of Unix sockets in `--listen`, such as `660`. Callers need write"
                  + " permission.");

  public static final Option<String> SOCKET_GROUP =
      ALL.add(CONNECTIONS, "socket-group", ValueType.of("GROUP", text -> text, text -> text))
          .help("Group of the Unix sockets. The broker's user must be a member.");

  public static final Option<String> INVITE =
      ALL.add(IDENTITY, "invite", ValueType.of("@FILE", text -> text, _ -> "(hidden)").secret())
          .help(
              "File with the invitation from `beacon invite`. It provides the relay's address and a"
                  + " certificate. Its text is refused on the command line, which other users can"
                  + " read, but works in `BEACON_INVITE` and `--config`. Without `--identity`, the"
                  + " certificate is only in memory, so a restart needs a reusable invitation.");

  public static final Option<Path> TOKEN_FILE =
      ALL.add(IDENTITY, "token-file", ValueType.SECRET_FILE)
          .help(
              "Token of this pod or CI job, for `beacon invite --login`. A file is read for each"
                  + " certificate, a pipe only once.");

  public static final Option<Integer> MAX_CONNECTIONS =
      ALL.add(
              OptionGroup.LIMITS,
              "max-connections",
              EndpointOptions.CONNECTION_COUNT,
              EndpointOptions.DEFAULT_CONNECTION_COUNT)
          .help("Open connections. Further ones wait, and are reset if none ends in time.");

  public static final Option<Duration> WAIT_TIMEOUT =
      ALL.add(
              TIMES,
              "wait-timeout",
              ValueType.time(Duration.ofMillis(1), MAX_WAIT_TIMEOUT),
              Duration.ofSeconds(30))
          .help("How long a connection waits for a bridge before it is reset. Cannot be `off`.");

  private BrokerOptions() {}
}
