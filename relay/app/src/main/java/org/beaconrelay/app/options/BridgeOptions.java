package org.beaconrelay.app.options;

import static org.beaconrelay.app.options.OptionGroup.CONNECTIONS;
import static org.beaconrelay.app.options.OptionGroup.IDENTITY;
import static org.beaconrelay.app.options.OptionGroup.LIMITS;

import java.time.Duration;
import java.util.List;
import org.beaconrelay.app.log.Destination;
import org.beaconrelay.app.log.Privacy;
import org.beaconrelay.app.log.Retention;
import org.beaconrelay.app.values.AddressRanges;
import org.beaconrelay.app.values.HealthUrl;
import org.beaconrelay.app.values.PerService;
import org.beaconrelay.app.values.ServiceAddresses;
import org.beaconrelay.app.values.ValueType;
import org.beaconrelay.endpoint.bridge.NamedService;
import org.beaconrelay.server.settings.AddressRange;

/// The options of `beacon bridge`.
public final class BridgeOptions {
  public static final OptionSet ALL = new OptionSet(EndpointOptions.ALL, StoreOptions.ALL);

  public static final Option<List<NamedService>> SERVICES =
      ALL.addRequired(CONNECTIONS, "service", ServiceAddresses.SERVICE.list())
          .help(
              "Service that brokers can reach: `HOST:PORT` or `unix:PATH`. All but one need a"
                  + " name, as in `vault=127.0.0.1:8200`.");

  public static final Option<List<HealthUrl>> HEALTH_CHECKS =
      ALL.add(CONNECTIONS, "health-check", HealthUrl.TYPE.list().orOff(List.of()), List.of())
          .help(
              "HTTP or HTTPS URL that answers 2xx while a service is healthy. Otherwise brokers"
                  + " prefer other bridges. With several services, name one.");

  public static final Option<List<PerService<Boolean>>> SERVICE_TEST =
      ALL.add(
              CONNECTIONS,
              "service-test",
              PerService.listOf(ValueType.ON_OFF),
              PerService.all(true))
          .help(
              "Whether to test a service with half a TCP handshake while it has no callers. No name"
                  + " means all services.");

  public static final Option<Integer> POOL =
      ALL.add(CONNECTIONS, "pool", ValueType.count(1, 1_000), 4)
          .help(
              "Links that wait at each replica. While brokers queue there, the bridge opens up to"
                  + " 64.");

  /// The version of the header; 0 for none.
  public static final Option<List<PerService<Integer>>> SEND_PROXY =
      ALL.add(
              CONNECTIONS,
              "send-proxy",
              PerService.listOf(
                  ValueType.oneOf(
                      List.of(1, 2, 0), version -> version == 0 ? "off" : "v" + version)),
              PerService.all(0))
          .help(
              "Send each caller's address in a PROXY header, which the service must expect. No name"
                  + " means all services. Needs `--caller-addresses`.");

  public static final Option<List<AddressRange>> CALLER_ADDRESSES =
      ALL.add(CONNECTIONS, "caller-addresses", AddressRanges.LIST, List.of())
          .help(
              "The only networks whose addresses `--send-proxy` passes on, because a broker could"
                  + " lie. This host's addresses never pass.");

  public static final Option<Duration> CERTIFICATE_LIFETIME =
      ALL.add(
              IDENTITY,
              "certificate-lifetime",
              ValueType.time(Duration.ofSeconds(10), Duration.ofDays(365)),
              Duration.ofDays(7))
          .help(
              "Lifetime of the certificates that this bridge issues to itself and its brokers. They"
                  + " are renewed halfway.");

  public static final Option<List<PerService<Integer>>> MAX_CONNECTIONS =
      ALL.add(
              LIMITS,
              "max-connections",
              PerService.listOf(EndpointOptions.CONNECTION_COUNT),
              PerService.all(EndpointOptions.DEFAULT_CONNECTION_COUNT))
          .help(
              "Open connections to all services together, or to the named one. Further ones wait,"
                  + " and are reset if none ends in time.");

  public static final Option<Integer> MAX_TUNNELS =
      ALL.addDerived(
              LIMITS,
              "max-tunnels",
              ValueType.count(16, 200_000),
              "derived from the descriptor limit and the memory")
          .help(
              "Tunnels of all brokers. The last eighth is reserved for connected brokers. Others"
                  + " are turned away, and retry.");

  /// The largest value of [#MAX_TUNNELS_PER_BROKER].
  public static final int MOST_TUNNELS_PER_BROKER = 100_000;

  public static final Option<Integer> MAX_TUNNELS_PER_BROKER =
      ALL.addDerived(
              LIMITS,
              "max-tunnels-per-broker",
              ValueType.count(4, MOST_TUNNELS_PER_BROKER),
              "half of `--max-tunnels`, or more if that is small")
          .help(
              "Tunnels of one broker: all processes with the same invitation or certificate"
                  + " subject.");

  public static final Option<Destination> ACCESS_LOG =
      ALL.add(
              OptionGroup.ACCESS_LOG,
              "access-log",
              LogDestinations.OF_BRIDGE,
              new Destination.Off())
          .help(
              "Write JSON lines about which broker reaches which service, or is refused. The bridge"
                  + " creates and rotates the file.");

  public static final Option<Privacy> LOG_ADDRESS =
      ALL.add(OptionGroup.ACCESS_LOG, "log-address", LogConfig.PRIVACY, Privacy.FULL)
          .help(
              "How to log callers' addresses: `truncated` keeps the network, and a `pseudonym`"
                  + " changes daily.");

  public static final Option<Duration> RETENTION =
      ALL.add(OptionGroup.ACCESS_LOG, "retention", LogConfig.RETENTION, Retention.DEFAULT.atMost())
          .help("Maximum age of lines in a log file. `0` or `off` keeps them forever.");

  public static final Option<Integer> MAX_LOG_LINES_PER_BROKER =
      ALL.add(
              OptionGroup.ACCESS_LOG,
              "max-log-lines-per-broker",
              ValueType.count(1, 1_000_000_000).orOff(0),
              0)
          .help(
              "Lines per broker and day; a connection has two. Further ones are added up once a"
                  + " minute. `0` means `off`.");

  private BridgeOptions() {}
}
