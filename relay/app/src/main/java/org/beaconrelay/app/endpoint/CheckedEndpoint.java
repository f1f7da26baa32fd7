package org.beaconrelay.app.endpoint;

import java.net.InetSocketAddress;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.beaconrelay.app.options.BridgeServices;
import org.beaconrelay.app.options.BrokerOptions;
import org.beaconrelay.app.options.CertificateFiles;
import org.beaconrelay.app.options.EndpointOptions;
import org.beaconrelay.app.options.Option;
import org.beaconrelay.app.options.OptionValues;
import org.beaconrelay.app.options.StoreOptions;
import org.beaconrelay.base.net.HostPort;
import org.beaconrelay.endpoint.dial.HttpProxy;
import org.beaconrelay.endpoint.dial.RelayRoute;
import org.beaconrelay.endpoint.tls.EndpointIdentity;
import org.beaconrelay.endpoint.tls.RelayTrust;
import org.beaconrelay.protocol.Role;
import org.beaconrelay.server.HostLimits;
import org.jspecify.annotations.Nullable;

/// The configuration that a bridge and a broker have in common.
///
/// @param identities one for each bridge CA; none if the identity has no certificate files
public record CheckedEndpoint(
    List<HostPort> relays,
    Map<HostPort, HttpProxy> proxies,
    RelayTrust trust,
    List<EndpointIdentity> identities,
    boolean requirePostQuantum,
    int maxConnections,
    Duration drainTimeout,
    Duration drainIdleTimeout,
    Duration finishTimeout,
    Optional<InetSocketAddress> admin,
    Role role,
    OptionValues values) {
  /// Descriptors of the JVM, jar files, event loops, and tunnels without a connection.
  private static final int OTHER_DESCRIPTORS = 128;

  /// @return null if there are problems
  public static @Nullable CheckedEndpoint read(OptionValues values, Role role) {
    List<HostPort> relays = values.find(EndpointOptions.RELAYS);
    Map<HostPort, HttpProxy> proxies = RelayProxies.of(relays == null ? List.of() : relays, values);
    RelayTrust trust =
        trust(values, CertificateFiles.authorities(values, EndpointOptions.RELAY_CA));
    List<EndpointIdentity> identities =
        isKept(values) ? refuseFiles(values) : IdentityReader.read(values, role);
    values.find(EndpointOptions.KEPT_IDENTITY);
    boolean requirePostQuantum = values.get(EndpointOptions.REQUIRE_POST_QUANTUM);
    int maxConnections = readMaxConnections(values, role);
    Duration drainTimeout = values.get(EndpointOptions.DRAIN_TIMEOUT);
    return relays == null || identities == null
        ? null
        : new CheckedEndpoint(
            relays,
            proxies,
            trust,
            identities,
            requirePostQuantum,
            maxConnections,
            drainTimeout,
            values.get(EndpointOptions.DRAIN_IDLE_TIMEOUT),
            values.get(EndpointOptions.FINISH_TIMEOUT),
            values.get(EndpointOptions.ADMIN),
            role,
            values);
  }

  /// The limit for all services together.
  public static int readMaxConnections(OptionValues values, Role role) {
    int maxConnections =
        role == Role.BRIDGE
            ? BridgeServices.commonLimit(values)
            : values.get(BrokerOptions.MAX_CONNECTIONS);
    checkDescriptors(values, maxConnections, HostLimits.readOpenFiles());
    return maxConnections;
  }

  /// Whether the program creates and renews the certificates itself.
  public static boolean isKept(OptionValues values) {
    return values.isGiven(EndpointOptions.KEPT_IDENTITY)
        || values.isGiven(StoreOptions.ADDRESS)
        || values.isGiven(BrokerOptions.INVITE);
  }

  private static List<EndpointIdentity> refuseFiles(OptionValues values) {
    for (Option<?> option :
        List.of(EndpointOptions.CA, EndpointOptions.CERT, EndpointOptions.KEY)) {
      String other =
          values.isGiven(StoreOptions.ADDRESS) ? "--identity-store" : "--identity or --invite";
      values.refuse(option, "cannot be combined with %s: remove one of them".formatted(other));
    }
    return List.of();
  }

  /// Checks the descriptor limit: each connection takes one socket.
  static void checkDescriptors(OptionValues values, int maxConnections, int openFiles) {
    int enoughFor = openFiles - OTHER_DESCRIPTORS;
    String remedy =
        "raise the limit (ulimit -n, LimitNOFILE) to %d"
            .formatted(OTHER_DESCRIPTORS + maxConnections);
    if (enoughFor < 1) {
      values
          .problems()
          .add("descriptor limit", "%d open files are too few: %s".formatted(openFiles, remedy));
    } else if (enoughFor < maxConnections) {
      values.warn(
          "max-connections %d: %d open files are enough for %d connections. Lower it, or %s"
              .formatted(maxConnections, openFiles, enoughFor, remedy));
    }
  }

  private static RelayTrust trust(
      OptionValues values, @Nullable List<X509Certificate> authorities) {
    boolean tls = values.get(EndpointOptions.RELAY_TLS);
    List<String> pins = values.find(EndpointOptions.RELAY_PIN);
    if (!values.isGiven(EndpointOptions.RELAY_CA)) {
      boolean usesJava = tls && !values.isGiven(EndpointOptions.RELAY_PIN);
      values.show(EndpointOptions.RELAY_CA, usesJava ? "java" : "none");
    }
    if (!tls) {
      String advice = "cannot be combined with --relay-tls off: remove one of them";
      values.refuse(EndpointOptions.RELAY_PIN, advice);
      values.refuse(EndpointOptions.RELAY_CA, advice);
      return new RelayTrust.Plain();
    }
    if (pins != null) {
      values.refuse(
          EndpointOptions.RELAY_CA, "cannot be combined with --relay-pin: remove one of them");
      return new RelayTrust.Pins(Set.copyOf(pins));
    }
    return authorities == null
        ? new RelayTrust.SystemAuthorities()
        : new RelayTrust.Authorities(authorities);
  }

  /// The same with the relays and pins of other values. It reads no file.
  ///
  /// @return null if there are problems
  @Nullable CheckedEndpoint withRelaysOf(OptionValues next) {
    return withRelaysOf(
        next, trust instanceof RelayTrust.Authorities inUse ? inUse.certificates() : null);
  }

  /// @param authorities those of `--relay-ca`
  @Nullable CheckedEndpoint withRelaysOf(
      OptionValues next, @Nullable List<X509Certificate> authorities) {
    List<HostPort> others = next.find(EndpointOptions.RELAYS);
    RelayTrust nextTrust = trust(next, authorities);
    return others == null
        ? null
        : new CheckedEndpoint(
            others,
            RelayProxies.of(others, next),
            nextTrust,
            identities,
            requirePostQuantum,
            maxConnections,
            drainTimeout,
            drainIdleTimeout,
            finishTimeout,
            admin,
            role,
            next);
  }

  public RelayRoute route() {
    return new RelayRoute(relays, proxies, trust);
  }

  /// The relays in the form of the option.
  public String relayText() {
    return EndpointOptions.RELAYS.type().format(relays);
  }
}
