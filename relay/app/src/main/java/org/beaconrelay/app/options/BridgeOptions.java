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
                  + " prefer other bridges. With several services, name the one that it checks.");

  public static final Option<List<PerService<Boolean>>> SERVICE_TEST =
      ALL.add(
              CONNECTIONS,
              "service-test",
              PerService.listOf(ValueType.ON_OFF),
              PerService.all(true))
          .help(
              "Whether the bridge tests a service with half a TCP handshake while it has no"
                  + " callers. Without a name, it is for all services.");

  public static final Option<Integer> POOL =
      ALL.add(CONNECTIONS, "pool", ValueType.count(1, 1_000), 4)
          .help(
              "Links that wait at each replica of the relay. While brokers queue there, the bridge"
                  + " opens more by itself, up to 64.");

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
              "Tells a service the address of each caller, with a header of the PROXY protocol. The"
                  + " service must expect it. Without a name, it is for all services. Needs"
                  + " `--caller-addresses`.");

  public static final Option<List<AddressRange>> CALLER_ADDRESSES =
      ALL.add(
              CONNECTIONS,
              "caller-addresses",
              AddressRanges.TYPE.list().orOff(List.of()),
              List.of())
          .help(
              "Networks of the callers, for `--send-proxy`. A broker could claim any address."
                  + " Others, and those of this host, are not passed on.");

  public static final Option<Duration> CERTIFICATE_LIFETIME =
      ALL.add(
              IDENTITY,
              "certificate-lifetime",
              ValueType.time(Duration.ofSeconds(10), Duration.ofDays(365)),
              Duration.ofDays(7))
          .help(
              "The lifetime of the certificates that this bridge issues to itself and its"
                  + " brokers. They are renewed when half of it is over.");

  public static final Option<Integer> MAX_TUNNELS =
      ALL.addDerived(
              LIMITS,
              "max-tunnels",
              ValueType.count(16, 200_000),
              "derived from the descriptor limit and the memory")
          .help(
              "Tunnels of all brokers. The last eighth is reserved for the brokers that are"
                  + " connected. Others are turned away, and keep trying.");

  /// The largest value of [#MAX_TUNNELS_PER_BROKER].
  public static final int MOST_TUNNELS_PER_BROKER = 100_000;

  public static final Option<Integer> MAX_TUNNELS_PER_BROKER =
      ALL.addDerived(
              LIMITS,
              "max-tunnels-per-broker",
              ValueType.count(4, MOST_TUNNELS_PER_BROKER),
              "half of `--max-tunnels`, or more if that is small")
          .help(
              "Tunnels of one broker. All processes with the same invitation, or the same subject"
                  + " in their certificates, count as one broker.");

  public static final Option<Destination> ACCESS_LOG =
      ALL.add(
              OptionGroup.ACCESS_LOG,
              "access-log",
              LogDestinations.OF_BRIDGE,
              new Destination.Off())
          .help(
              "Write JSON lines about which broker reaches which service, and which is refused: to"
                  + " standard output or to a file. The bridge creates the file and rotates it.");

  public static final Option<Privacy> LOG_ADDRESS =
      ALL.add(OptionGroup.ACCESS_LOG, "log-address", LogOptions.PRIVACY, Privacy.FULL)
          .help(
              "How to log the addresses of callers: `truncated` to the network, as a `pseudonym`"
                  + " that changes every day, or not at all.");

  public static final Option<Duration> RETENTION =
      ALL.add(OptionGroup.ACCESS_LOG, "retention", LogOptions.RETENTION, Retention.DEFAULT.atMost())
          .help("Maximum age of a line in a log file. `0` or `off` keeps lines forever.");

  public static final Option<Integer> MAX_LOG_LINES_PER_BROKER =
      ALL.add(
              OptionGroup.ACCESS_LOG,
              "max-log-lines-per-broker",
              ValueType.count(1, 1_000_000_000).orOff(0),
              0)
          .help(
              "Lines of one broker in a day; a connection has two. Further ones are only added up,"
                  + " once a minute. `0` or `off` sets no limit.");

  private BridgeOptions() {}
}
