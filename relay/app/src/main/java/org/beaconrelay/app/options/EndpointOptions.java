package org.beaconrelay.app.options;

import static org.beaconrelay.app.options.OptionGroup.ADMIN_PORT;
import static org.beaconrelay.app.options.OptionGroup.IDENTITY;
import static org.beaconrelay.app.options.OptionGroup.LIMITS;
import static org.beaconrelay.app.options.OptionGroup.RELAY;
import static org.beaconrelay.app.options.OptionGroup.TIMES;

import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.beaconrelay.app.values.Durations;
import org.beaconrelay.app.values.HostPorts;
import org.beaconrelay.app.values.HttpProxies;
import org.beaconrelay.app.values.ListenAddresses;
import org.beaconrelay.app.values.NewPaths;
import org.beaconrelay.app.values.Pins;
import org.beaconrelay.app.values.ValueType;
import org.beaconrelay.base.net.HostPort;
import org.beaconrelay.endpoint.dial.HttpProxy;

/// The options that `beacon bridge` and `beacon broker` have in common.
public final class EndpointOptions {
  public static final OptionSet ALL = new OptionSet();

  public static final int MAX_CONNECTION_COUNT = 100_000;

  public static final Option<List<HostPort>> RELAYS =
      ALL.addRequired(RELAY, "relay", HostPorts.TYPE.list())
          .help("Address of the relay. A name with several addresses means several replicas.");

  public static final Option<List<String>> RELAY_PIN =
      ALL.add(RELAY, "relay-pin", Pins.TYPE.list())
          .help(
              "Trust only the relay certificate with this SHA-256, from the relay's `ready` line.");

  public static final Option<Path> RELAY_CA =
      ALL.addDerived(RELAY, "relay-ca", ValueType.FILE, "CA certificates of the host")
          .help(
              "CAs (PEM) for the relay's certificate, which must name the host in `--relay`."
                  + " Reloaded when it changes.");

  public static final Option<Boolean> RELAY_TLS =
      ALL.add(RELAY, "relay-tls", ValueType.ON_OFF, true)
          .help("`off` is for a relay with `--tls off`, and shows info_hashes to the network.");

  public static final Option<Optional<HttpProxy>> PROXY =
      ALL.addDerived(RELAY, "proxy", HttpProxies.TYPE.optional(), "variable `HTTPS_PROXY`")
          .help(
              "HTTP proxy to the relay: `http://USER:PASSWORD@HOST:PORT` (default port 80), or"
                  + " `off`. A login is refused on the command line, which other users can read."
                  + " The proxy resolves the relay's name. Hosts in `NO_PROXY` bypass it.");

  public static final Option<Path> KEPT_IDENTITY =
      ALL.add(IDENTITY, "identity", NewPaths.DIRECTORY)
          .help(
              "Directory for an identity whose certificates renew themselves: a broker's key and"
                  + " certificate, or the bridge CA for `beacon invite`, which a bridge's first"
                  + " start creates.");

  public static final Option<List<Path>> CA =
      ALL.add(IDENTITY, "ca", ValueType.FILE.list())
          .help(
              "Instead of `--identity`: certificate of the bridge CA, PEM or DER. Its SHA-256 is"
                  + " the info_hash. To serve two CAs, give a bridge `--ca`, `--cert` and `--key`"
                  + " twice, in the same order.");

  public static final Option<List<Path>> CERT =
      ALL.add(IDENTITY, "cert", ValueType.FILE.column())
          .help(
              "This endpoint's certificate (PEM) from the bridge CA. A bridge needs the extended"
                  + " key usage serverAuth, a broker clientAuth, and neither both. Reloaded when it"
                  + " changes.");

  public static final Option<List<Path>> KEY =
      ALL.add(IDENTITY, "key", ValueType.SECRET_FILE.column())
          .help("Key of `--cert`: PEM, unencrypted; EC or RSA.");

  public static final Option<Boolean> SHOW_NAMES =
      ALL.add(IDENTITY, "show-names", ValueType.ON_OFF, false)
          .help(
              "Whether the relay may see names in `--cert`: a subjectAltName, or any subject but"
                  + " one hexadecimal common name. With `off`, such a certificate fails the relay's"
                  + " proof.");

  public static final Option<Boolean> REQUIRE_POST_QUANTUM =
      ALL.add(IDENTITY, "require-post-quantum", ValueType.OPTIONAL_ON_OFF, false)
          .help(
              "Whether the other end must use X25519MLKEM768, as every Beacon endpoint does. `off`"
                  + " also allows X25519 and P-256.");

  /// Of `--max-connections`, which bridge and broker declare each in their own way.
  public static final int DEFAULT_CONNECTION_COUNT = 10_000;

  static final ValueType<Integer> CONNECTION_COUNT = ValueType.count(1, MAX_CONNECTION_COUNT);

  /// Below this, the chunks of the allocator leave too little for connections.
  public static final long MIN_BUFFER_MEMORY_BYTES = 64L << 20;

  public static final Option<Long> BUFFER_MEMORY =
      ALL.addDerived(
              LIMITS,
              "buffer-memory",
              ValueType.size(MIN_BUFFER_MEMORY_BYTES, 1L << 40),
              "192MiB, or half of a smaller container")
          .help(
              "Memory for all buffers. Two thirds are for the data of connections, which slow down"
                  + " when that runs short.");

  public static final Option<Duration> DRAIN_TIMEOUT =
      ALL.add(TIMES, "drain-timeout", ValueType.TIME_OR_OFF, Duration.ofSeconds(30))
          .help(
              "How long connections may continue after SIGTERM, SIGINT or a reload that withdraws"
                  + " their access. Then, or at a second SIGTERM or SIGINT, they are reset.");

  public static final Option<Duration> DRAIN_IDLE_TIMEOUT =
      ALL.add(TIMES, "drain-idle-timeout", ValueType.TIME_OR_OFF, Duration.ZERO)
          .help(
              "During a drain, reset connections that are idle for so long. Connection pools then"
                  + " do not delay the stop, but long polls and open transactions end too.");

  public static final Option<Duration> FINISH_TIMEOUT =
      ALL.add(
              TIMES,
              "finish-timeout",
              ValueType.time(Duration.ZERO, Durations.MAX),
              Duration.ofHours(24))
          .help(
              "How long connections may continue in the old process after `systemctl restart` or an"
                  + " upgrade.");

  public static final Option<Optional<InetSocketAddress>> ADMIN =
      ALL.add(ADMIN_PORT, "admin", ListenAddresses.TYPE.optional(), Optional.empty())
          .help(
              "Admin port (HTTP) for probes, metrics and `beacon status`, such as `127.0.0.1:9444`."
                  + " Other hosts get only probes and metrics. Port 0 picks a free port; the"
                  + " `ready` line shows it.");

  private EndpointOptions() {}
}
