package org.beaconrelay.app.endpoint;

import java.net.InetSocketAddress;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.beaconrelay.app.options.CertificateFiles;
import org.beaconrelay.app.options.EndpointOptions;
import org.beaconrelay.app.options.Findings;
import org.beaconrelay.app.values.BadValueException;
import org.beaconrelay.endpoint.dial.RelayRoute;
import org.beaconrelay.endpoint.tls.EndpointIdentity;
import org.beaconrelay.endpoint.tls.RelayTrust;
import org.beaconrelay.protocol.Role;
import org.jspecify.annotations.Nullable;

/// The options of both bridge and broker, with the content of the files that they name.
///
/// @param identities one for each bridge CA; none if the identity has no certificate files
/// @param warnings the warnings of the start, so that a renewal does not repeat them
public record CheckedEndpoint(
    EndpointConfig config,
    IdentityConfig identity,
    ChosenRelays relays,
    List<EndpointIdentity> identities,
    Optional<InetSocketAddress> admin,
    List<String> warnings) {

  /// Descriptors of the JVM, jar files, event loops, and tunnels without a connection.
  private static final int OTHER_DESCRIPTORS = 128;

  /// @param fromBridge see [RelayDefaults#accepted]
  /// @return null if there are problems
  public static @Nullable CheckedEndpoint check(
      EndpointConfig config,
      IdentityConfig identity,
      RelayNames names,
      Map<String, String> fromBridge,
      Findings findings) {
    ChosenRelays relays =
        ChosenRelays.of(config, names, fromBridge, readRelayCa(config, findings), findings);
    List<EndpointIdentity> identities = IdentityReader.read(identity, findings);
    Optional<InetSocketAddress> admin = config.admin().get(findings);
    return relays == null || identities == null
        ? null
        : new CheckedEndpoint(config, identity, relays, identities, admin, findings.warnings());
  }

  private static @Nullable List<X509Certificate> readRelayCa(
      EndpointConfig config, Findings findings) {
    return CertificateFiles.authorities(findings, EndpointOptions.RELAY_CA, config.relayCa());
  }

  /// Checks the descriptor limit: each connection takes one socket.
  public static void checkDescriptors(Findings findings, int maxConnections, int openFiles) {
    int enoughFor = openFiles - OTHER_DESCRIPTORS;
    String remedy =
        "raise the limit (ulimit -n, LimitNOFILE) to %d"
            .formatted(OTHER_DESCRIPTORS + maxConnections);
    if (enoughFor < 1) {
      findings
          .problems()
          .add("descriptor limit", "%d open files are too few: %s".formatted(openFiles, remedy));
    } else if (enoughFor < maxConnections) {
      findings.warn(
          "max-connections %d: %d open files are enough for %d connections. Lower it, or %s"
              .formatted(maxConnections, openFiles, enoughFor, remedy));
    }
  }

  /// A copy with the certificate files as they are now.
  ///
  /// @param fromBridge see [RelayDefaults#accepted]
  CheckedEndpoint readAgain(Map<String, String> fromBridge, Consumer<String> onWarning)
      throws BadValueException {
    Findings findings = new Findings(relays.values());
    ChosenRelays next =
        ChosenRelays.of(
            config, relays.given(), fromBridge, readRelayCa(config, findings), findings);
    List<EndpointIdentity> renewed = IdentityReader.read(identity, findings);
    findings.warnings().forEach(onWarning);
    if (next == null || renewed == null || !findings.problems().isEmpty()) {
      throw new BadValueException(String.join("; ", findings.problems().lines()));
    }
    return new CheckedEndpoint(config, identity, next, renewed, admin, warnings);
  }

  /// A copy with other relays and pins. It reads no file.
  ///
  /// @return null if there is no relay
  @Nullable CheckedEndpoint with(
      RelayNames names, Map<String, String> fromBridge, Findings findings) {
    List<X509Certificate> authorities =
        trust() instanceof RelayTrust.Authorities inUse ? inUse.certificates() : null;
    ChosenRelays next = ChosenRelays.of(config, names, fromBridge, authorities, findings);
    return next == null
        ? null
        : new CheckedEndpoint(config, identity, next, identities, admin, warnings);
  }

  public Role role() {
    return identity.role();
  }

  public RelayRoute route() {
    return relays.route();
  }

  public RelayTrust trust() {
    return route().trust();
  }
}
