package org.beaconrelay.app.options;

import static org.beaconrelay.app.options.Option.Data.ADDS_DATA;
import static org.beaconrelay.app.options.Option.Data.ADDS_KEY;
import static org.beaconrelay.app.options.Option.Data.NO_DATA;
import static org.beaconrelay.app.options.OptionGroup.ACCESS;
import static org.beaconrelay.app.options.OptionGroup.ADMIN_PORT;
import static org.beaconrelay.app.options.OptionGroup.BYTES;
import static org.beaconrelay.app.options.OptionGroup.LIMITS;
import static org.beaconrelay.app.options.OptionGroup.LINKS;
import static org.beaconrelay.app.options.OptionGroup.LOG;
import static org.beaconrelay.app.options.OptionGroup.OUTER_TLS;
import static org.beaconrelay.app.options.OptionGroup.TIMES;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.beaconrelay.app.log.Destination;
import org.beaconrelay.app.log.Privacy;
import org.beaconrelay.app.log.Retention;
import org.beaconrelay.app.values.AddressRanges;
import org.beaconrelay.app.values.Keepalives;
import org.beaconrelay.app.values.ListenAddresses;
import org.beaconrelay.app.values.NewPaths;
import org.beaconrelay.app.values.Numbers;
import org.beaconrelay.app.values.ValueType;
import org.beaconrelay.server.settings.AddressRange;
import org.beaconrelay.server.settings.DataPath;
import org.beaconrelay.server.settings.EngineSettings;
import org.beaconrelay.server.settings.Keepalive;
import org.beaconrelay.server.settings.LimitSettings;
import org.beaconrelay.server.settings.TimeoutSettings;

/// The options of `beacon relay`.
public final class RelayOptions {
  public static final OptionSet ALL = new OptionSet();

  public static final int MAX_EVENT_LOOPS = 1024;

  private static final String ADMIN_HOST = "127.0.0.1";
  private static final int ADMIN_PORT_NUMBER = 9443;

  /// The default address of the admin port.
  public static final String DEFAULT_ADMIN = ADMIN_HOST + ":" + ADMIN_PORT_NUMBER;

  /// The kernel takes milliseconds in an int.
  private static final Duration MAX_USER_TIMEOUT = Duration.ofDays(24);

  private static final ValueType<Integer> LIMIT =
      ValueType.count(1, Integer.MAX_VALUE).orOff(LimitSettings.OFF);

  private static final ValueType<Long> BYTE_RATE_LIMIT = ValueType.BYTE_RATE.orOff(0L);

  public static final Option<List<InetSocketAddress>> LISTEN =
      ALL.addDerived(
              LINKS,
              "listen",
              ListenAddresses.LIST,
              "`0.0.0.0:443`, and `[::]:443` where there is IPv6")
          .data(ADDS_DATA)
          .help("Address to accept links on. Port 0 picks a free port; the `ready` line shows it.");

  public static final Option<String> TLS =
      ALL.add(OUTER_TLS, "tls", ValueType.oneOf(List.of("self-signed", "off")), "self-signed")
          .data(NO_DATA)
          .help(
              "Outer TLS, which hides announces. `self-signed` makes a new certificate at each"
                  + " start, unless `--identity` keeps it; the `ready` line shows its SHA-256."
                  + " `off` shows info_hashes to the network.");

  public static final Option<Path> TLS_CERT =
      ALL.add(OUTER_TLS, "tls-cert", ValueType.FILE)
          .data(ADDS_DATA)
          .help(
              "Certificate for outer TLS, instead of a self-signed one: PEM, leaf first. A key"
                  + " usage must include digitalSignature. Reloaded when it changes.");

  public static final Option<Path> TLS_KEY =
      ALL.add(OUTER_TLS, "tls-key", ValueType.SECRET_FILE)
          .data(ADDS_KEY)
          .help(
              "Key of `--tls-cert`: PEM, unencrypted; EC or RSA. Endpoints do not accept Ed25519.");

  public static final Option<Path> IDENTITY =
      ALL.add(OUTER_TLS, "identity", NewPaths.DIRECTORY)
          .data(ADDS_DATA)
          .help(
              "Directory that keeps the self-signed certificate, so that its pin survives a"
                  + " restart. Created if missing.");

  public static final Option<Boolean> REQUIRE_PROOF =
      ALL.add(OUTER_TLS, "require-proof", ValueType.OPTIONAL_ON_OFF, true)
          .data(NO_DATA)
          .help(
              "Whether endpoints must prove that the bridge CA has certified them for their role."
                  + " With `off`, anyone who knows an info_hash can pose as its bridge and turn"
                  + " every caller away.");

  public static final Option<String> TRANSPORT =
      ALL.add(LINKS, "transport", ValueType.TRANSPORT, "auto")
          .data(NO_DATA)
          .help(
              "Kernel interface. `auto` uses `io_uring` if the kernel allows it, otherwise"
                  + " `epoll`.");

  public static final Option<DataPath> DATA_PATH =
      ALL.add(BYTES, "data-path", ValueType.oneOf(List.of(DataPath.values())), DataPath.SPLICE)
          .data(NO_DATA)
          .help(
              "`splice` moves bytes inside the kernel. `copy` uses the relay's memory, for hosts"
                  + " that forbid splice.");

  public static final Option<Integer> EVENT_LOOPS =
      ALL.addDerived(BYTES, "event-loops", ValueType.count(1, MAX_EVENT_LOOPS), "number of cores")
          .data(ADDS_DATA)
          .help("Event loops, each with one thread and its own links.");

  public static final Option<Long> PIPE_SIZE =
      ALL.add(
              BYTES,
              "pipe-size",
              ValueType.size(4096, 1 << 30),
              (long) EngineSettings.DEFAULT_PIPE_SIZE_BYTES)
          .data(ADDS_DATA)
          .help("Capacity of each kernel pipe. The kernel may grant less.");

  public static final Option<Long> PIPE_BUDGET =
      ALL.addDerived(
              BYTES,
              "pipe-budget",
              ValueType.size(64 << 10, 1L << 40),
              "derived from memory and pipe limits")
          .data(ADDS_DATA)
          .help("Capacity of all pipes together.");

  public static final Option<Duration> HANDSHAKE_TIMEOUT =
      ALL.add(
              TIMES,
              "handshake-timeout",
              ValueType.TIME_OR_OFF,
              TimeoutSettings.DEFAULT.handshake())
          .data(ADDS_DATA)
          .help("Time from accept to the accepted announce, including outer TLS and proof.");

  public static final Option<Duration> MAX_WAIT =
      ALL.add(TIMES, "max-wait", ValueType.TIME_OR_OFF, TimeoutSettings.DEFAULT.maxWait())
          .data(ADDS_DATA)
          .help("Longest time that a link waits for a counterpart.");

  public static final Option<Duration> IDLE_TIMEOUT =
      ALL.add(TIMES, "idle-timeout", ValueType.TIME_OR_OFF, TimeoutSettings.DEFAULT.idle())
          .data(ADDS_DATA)
          .help(
              "Reset a pair that is silent for so long. Keep it above `20s`: quiet tunnels still"
                  + " send a few bytes.");

  public static final Option<Duration> HALF_CLOSE_TIMEOUT =
      ALL.add(
              TIMES,
              "half-close-timeout",
              ValueType.TIME_OR_OFF,
              TimeoutSettings.DEFAULT.halfClose())
          .data(ADDS_DATA)
          .help("Reset a half-closed pair that is silent for so long.");

  public static final Option<Keepalive> KEEPALIVE =
      ALL.add(TIMES, "keepalive", Keepalives.TYPE, Keepalive.DEFAULT)
          .data(ADDS_DATA)
          .help("TCP keepalive of every link: idle time, interval and number of probes.");

  public static final Option<Duration> USER_TIMEOUT =
      ALL.add(
              TIMES,
              "user-timeout",
              ValueType.time(Duration.ZERO, MAX_USER_TIMEOUT).orOff(Duration.ZERO),
              TimeoutSettings.DEFAULT.user())
          .data(ADDS_DATA)
          .help(
              "How long an endpoint may be silent while data waits for it. One that answers but"
                  + " does not read is never dropped; if it dies then, that can take four minutes"
                  + " to notice.");

  public static final Option<Integer> MAX_LINKS =
      ALL.addDerived(
              LIMITS,
              "max-links",
              ValueType.count(2, Integer.MAX_VALUE),
              "derived from the descriptor limit and the memory")
          .data(ADDS_DATA)
          .help("Open links. Further ones get RELAY_FULL.");

  public static final Option<Integer> MAX_LINKS_PER_ADDRESS =
      ALL.add(LIMITS, "max-links-per-address", LIMIT, LimitSettings.DEFAULT_MAX_LINKS_PER_ADDRESS)
          .data(ADDS_DATA)
          .help(
              "Open links of one source (IPv4 address or IPv6 /64), without paired bridge links."
                  + " Further ones get ADDRESS_LIMIT.");

  public static final Option<Integer> MAX_PENDING =
      ALL.add(LIMITS, "max-pending", LIMIT, LimitSettings.DEFAULT_MAX_PENDING)
          .data(ADDS_DATA)
          .help(
              "Links without an accepted announce. Further ones wait while the relay is busy with"
                  + " these; otherwise they get RELAY_FULL or a reset.");

  public static final Option<Integer> MAX_PENDING_PER_ADDRESS =
      ALL.add(
              LIMITS,
              "max-pending-per-address",
              LIMIT,
              LimitSettings.DEFAULT_MAX_PENDING_PER_ADDRESS)
          .data(ADDS_DATA)
          .help(
              "The same for one source. Further links get ADDRESS_LIMIT or a reset; see"
                  + " `--delay-bursts`.");

  public static final Option<Integer> MAX_WAITING_PER_HASH =
      ALL.add(LIMITS, "max-waiting-per-hash", LIMIT, LimitSettings.DEFAULT_MAX_WAITING_PER_HASH)
          .data(ADDS_DATA)
          .help(
              "Waiting bridge links of one info_hash. A further one replaces the oldest. If set, it"
                  + " limits waiting broker links too.");

  public static final Option<Integer> ANNOUNCE_RATE_PER_ADDRESS =
      ALL.add(
              LIMITS,
              "announce-rate-per-address",
              Numbers.RATE.orOff(LimitSettings.OFF),
              LimitSettings.DEFAULT_ANNOUNCE_RATE_PER_ADDRESS)
          .data(ADDS_DATA)
          .help(
              "New links per second of one source. Further ones get RATE_LIMITED or a reset; see"
                  + " `--delay-bursts`.");

  public static final Option<Boolean> DELAY_BURSTS =
      ALL.add(LIMITS, "delay-bursts", ValueType.OPTIONAL_ON_OFF, false)
          .data(NO_DATA)
          .help(
              "At their defaults, `--max-pending-per-address` and `--announce-rate-per-address`"
                  + " delay links for up to 8 s before rejecting them. With `on`, values that you"
                  + " set do so too.");

  public static final Option<Long> BYTE_RATE_PER_PAIR =
      ALL.add(LIMITS, "byte-rate-per-pair", BYTE_RATE_LIMIT, 0L)
          .data(ADDS_DATA)
          .help(
              "Bytes per second of one pair (a tunnel, which connections share), in each"
                  + " direction.");

  public static final Option<Long> BYTE_RATE =
      ALL.add(LIMITS, "byte-rate", BYTE_RATE_LIMIT, 0L)
          .data(ADDS_DATA)
          .help("Bytes per second of all pairs together, in each direction.");

  public static final Option<Optional<Path>> ALLOW_HASH_FILE =
      ALL.add(ACCESS, "allow-hash-file", ValueType.FILE.optional(), Optional.empty())
          .data(ADDS_DATA)
          .help(
              "The only info_hashes to accept, one per line, with optional `name=`, `byte-rate=`"
                  + " and `max-links=`; `#` starts a comment. Others get NOT_ALLOWED. Reloaded when"
                  + " it changes. Links of a removed info_hash end after `--drain-timeout`.");

  public static final Option<List<AddressRange>> ALLOW_FROM =
      ALL.add(ACCESS, "allow-from", AddressRanges.LIST, List.of())
          .data(ADDS_DATA)
          .help("The only networks to accept, such as `10.0.0.0/8`. Others get NOT_ALLOWED.");

  public static final Option<List<AddressRange>> DENY_FROM =
      ALL.add(ACCESS, "deny-from", AddressRanges.LIST, List.of())
          .data(ADDS_DATA)
          .help("Networks that get NOT_ALLOWED, even within `--allow-from`.");

  public static final Option<List<AddressRange>> PROXY_PROTOCOL_FROM =
      ALL.add(ACCESS, "proxy-protocol-from", AddressRanges.LIST, List.of())
          .data(ADDS_DATA)
          .help(
              "Networks of trusted proxies, whose links must start with a PROXY header (v1 or v2)"
                  + " with the source address.");

  public static final Option<Duration> DRAIN_TIMEOUT =
      ALL.add(TIMES, "drain-timeout", ValueType.TIME_OR_OFF, TimeoutSettings.DEFAULT.drain())
          .data(ADDS_DATA)
          .help(
              "How long pairs may continue after SIGTERM, SIGINT or the removal of their info_hash"
                  + " or source. Then they are reset.");

  static {
    ALL.include(ClusterOptions.ALL);
  }

  public static final Option<Optional<InetSocketAddress>> ADMIN =
      ALL.add(
              ADMIN_PORT,
              "admin",
              ListenAddresses.TYPE.optional(),
              Optional.of(
                  new InetSocketAddress(InetAddress.ofLiteral(ADMIN_HOST), ADMIN_PORT_NUMBER)))
          .data(ADDS_DATA)
          .help(
              "Admin port (HTTP), or `off`. Other hosts get only probes and metrics. Port 0 picks a"
                  + " free port; the `ready` line shows it.");

  public static final Option<Destination> CONNECTION_LOG =
      ALL.add(LOG, "connection-log", LogDestinations.OF_RELAY, new Destination.Off())
          .data(ADDS_DATA)
          .help(
              "Write one JSON line for each closed link. The relay creates and rotates the file.");

  public static final Option<Privacy> LOG_ADDRESS =
      ALL.add(LOG, "log-address", LogConfig.PRIVACY, Privacy.FULL)
          .data(NO_DATA)
          .help(
              "How to log addresses: `truncated` keeps the network (/24 or /48), and a `pseudonym`"
                  + " changes daily.");

  public static final Option<Privacy> LOG_HASH =
      ALL.add(LOG, "log-hash", LogConfig.PRIVACY, Privacy.FULL)
          .data(NO_DATA)
          .help(
              "How to log info_hashes: `truncated` keeps 8 hex digits, and a `pseudonym` changes"
                  + " daily. Only `full` logs the names of teams.");

  public static final Option<Duration> RETENTION =
      ALL.add(LOG, "retention", LogConfig.RETENTION, Retention.DEFAULT.atMost())
          .data(ADDS_DATA)
          .help("Maximum age of records in a log file. `0` or `off` keeps them forever.");

  private RelayOptions() {}
}
