package org.beaconrelay.app.commands.relay;

import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.List;
import org.beaconrelay.app.options.CertificateFiles;
import org.beaconrelay.app.options.ClusterOptions;
import org.beaconrelay.app.options.Option;
import org.beaconrelay.app.options.OptionValues;
import org.beaconrelay.app.supervisor.ExpiryWarnings;
import org.beaconrelay.app.values.HostPorts;
import org.beaconrelay.app.values.MemberNames;
import org.beaconrelay.base.net.HostNames;
import org.beaconrelay.cluster.ClusterSettings;
import org.beaconrelay.cluster.ClusterSettings.MemberName;
import org.jspecify.annotations.Nullable;

/// The configuration of a relay that has replicas.
///
/// @param identity the certificates of the settings
record CheckedCluster(ClusterSettings settings, ClusterIdentity identity) {

  /// @return null if the relay has no replicas, or there are problems
  static @Nullable CheckedCluster read(OptionValues values, boolean requireProof) {
    InetSocketAddress listen = values.get(ClusterOptions.LISTEN).orElse(null);
    if (listen == null) {
      for (Option<?> option :
          List.of(
              ClusterOptions.PEERS,
              ClusterOptions.DNS,
              ClusterOptions.CERT,
              ClusterOptions.KEY,
              ClusterOptions.CA)) {
        values.refuse(option, "needs %s too".formatted(ClusterOptions.LISTEN.usage()));
      }
      return null;
    }
    if (listen.getPort() == HostPorts.MAX_PORT) {
      values.refuse(ClusterOptions.LISTEN, "must leave the next port for hops: use a lower one");
    }
    List<MemberName> members = members(values, listen.getPort());
    ClusterIdentity identity = identity(values);
    return members == null || identity == null
        ? null
        : new CheckedCluster(
            new ClusterSettings(listen, members, HostNames::lookUpOrLast, identity, requireProof),
            identity);
  }

  private static @Nullable List<MemberName> members(OptionValues values, int port) {
    List<MemberName> peers = values.find(ClusterOptions.PEERS);
    MemberName name = values.find(ClusterOptions.DNS);
    if (values.isGiven(ClusterOptions.PEERS) && values.isGiven(ClusterOptions.DNS)) {
      values.refuse(
          ClusterOptions.DNS, "cannot be combined with --cluster-peers: remove one of them");
    } else if (!values.isGiven(ClusterOptions.PEERS) && !values.isGiven(ClusterOptions.DNS)) {
      values.refuse(
          ClusterOptions.LISTEN,
          "needs %s or %s too".formatted(ClusterOptions.PEERS.usage(), ClusterOptions.DNS.usage()));
    }
    List<MemberName> members = name == null ? peers : List.of(name);
    return members == null
        ? null
        : members.stream()
            .map(
                member ->
                    member.port() == MemberNames.NO_PORT
                        ? new MemberName(member.host(), port)
                        : member)
            .toList();
  }

  private static @Nullable ClusterIdentity identity(OptionValues values) {
    for (Option<?> option : List.of(ClusterOptions.CERT, ClusterOptions.KEY, ClusterOptions.CA)) {
      if (!values.isGiven(option)) {
        values.refuse(ClusterOptions.LISTEN, "needs %s too".formatted(option.usage()));
      }
    }
    CertificateFiles.Content own =
        CertificateFiles.read(values, ClusterOptions.CERT, ClusterOptions.KEY);
    Path authoritiesFile = values.find(ClusterOptions.CA);
    List<X509Certificate> authorities = CertificateFiles.authorities(values, ClusterOptions.CA);
    if (own == null || authoritiesFile == null || authorities == null) {
      return null;
    }
    ClusterIdentity identity =
        values.read(
            ClusterOptions.CERT, _ -> new ClusterIdentity(own, authoritiesFile, authorities));
    if (identity != null && ExpiryWarnings.isDue(identity.certificate(), Instant.now())) {
      values.warn(ClusterIdentity.EXPIRY_ADVICE.formatted(identity.get().expires()));
    }
    return identity;
  }

  /// Where the relay accepts hops: the port after that of the cluster.
  InetSocketAddress hops() {
    InetSocketAddress listen = settings.listen();
    return new InetSocketAddress(
        listen.getAddress(), listen.getPort() == 0 ? 0 : listen.getPort() + 1);
  }
}
