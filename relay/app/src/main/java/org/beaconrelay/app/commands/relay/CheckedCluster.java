package org.beaconrelay.app.commands.relay;

import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.List;
import org.beaconrelay.app.options.CertificateFiles;
import org.beaconrelay.app.options.ClusterOptions;
import org.beaconrelay.app.options.Findings;
import org.beaconrelay.app.options.Option;
import org.beaconrelay.app.supervisor.ExpiryWarnings;
import org.beaconrelay.app.values.HostPorts;
import org.beaconrelay.app.values.MemberNames;
import org.beaconrelay.cluster.ClusterSettings;
import org.beaconrelay.cluster.ClusterSettings.MemberName;
import org.jspecify.annotations.Nullable;

/// A [ClusterConfig] with its address and certificates.
///
/// @param identity the certificates of the settings
record CheckedCluster(ClusterSettings settings, ClusterIdentity identity) {

  /// @return null if the relay has no replicas, or there are problems
  static @Nullable CheckedCluster check(
      ClusterConfig config, boolean requireProof, Findings findings) {
    InetSocketAddress listen = config.listen().get(findings).orElse(null);
    if (listen == null) {
      for (Option<?> option :
          List.of(
              ClusterOptions.PEERS,
              ClusterOptions.DNS,
              ClusterOptions.CERT,
              ClusterOptions.KEY,
              ClusterOptions.CA)) {
        findings.refuse(option, "needs %s too".formatted(ClusterOptions.LISTEN.usage()));
      }
      return null;
    }
    boolean isLastPort = listen.getPort() == HostPorts.MAX_PORT;
    if (isLastPort) {
      findings.refuse(ClusterOptions.LISTEN, "must leave the next port for hops: use a lower one");
    }
    List<MemberName> members = members(config, listen.getPort(), findings);
    ClusterIdentity identity = identity(config, findings);
    return isLastPort || members.isEmpty() || identity == null
        ? null
        : new CheckedCluster(
            new ClusterSettings(listen, members, identity, requireProof), identity);
  }

  private static List<MemberName> members(ClusterConfig config, int port, Findings findings) {
    if (findings.isGiven(ClusterOptions.PEERS) && findings.isGiven(ClusterOptions.DNS)) {
      findings.refuse(
          ClusterOptions.DNS, "cannot be combined with --cluster-peers: remove one of them");
    } else if (!findings.isGiven(ClusterOptions.PEERS) && !findings.isGiven(ClusterOptions.DNS)) {
      findings.refuse(
          ClusterOptions.LISTEN,
          "needs %s or %s too".formatted(ClusterOptions.PEERS.usage(), ClusterOptions.DNS.usage()));
    }
    return config.members().stream()
        .map(
            member ->
                member.port() == MemberNames.NO_PORT ? new MemberName(member.host(), port) : member)
        .toList();
  }

  private static @Nullable ClusterIdentity identity(ClusterConfig config, Findings findings) {
    for (Option<?> option : List.of(ClusterOptions.CERT, ClusterOptions.KEY, ClusterOptions.CA)) {
      if (!findings.isGiven(option)) {
        findings.refuse(ClusterOptions.LISTEN, "needs %s too".formatted(option.usage()));
      }
    }
    CertificateFiles.Content own =
        CertificateFiles.read(
            findings, ClusterOptions.CERT, config.chain(), ClusterOptions.KEY, config.key());
    Path authoritiesFile = config.ca();
    List<X509Certificate> authorities =
        CertificateFiles.authorities(findings, ClusterOptions.CA, authoritiesFile);
    if (own == null || authoritiesFile == null || authorities == null) {
      return null;
    }
    ClusterIdentity identity =
        findings.read(
            ClusterOptions.CERT, own, _ -> new ClusterIdentity(own, authoritiesFile, authorities));
    if (identity != null && ExpiryWarnings.isDue(identity.certificate(), Instant.now())) {
      findings.warn(ClusterIdentity.EXPIRY_ADVICE.formatted(identity.get().expires()));
    }
    return identity;
  }

  /// Where the relay accepts hops: the port after the port of `--cluster-listen`.
  InetSocketAddress hops() {
    InetSocketAddress listen = settings.listen();
    return new InetSocketAddress(
        listen.getAddress(), listen.getPort() == 0 ? 0 : listen.getPort() + 1);
  }
}
