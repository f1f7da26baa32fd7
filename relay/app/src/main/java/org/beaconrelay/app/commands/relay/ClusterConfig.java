package org.beaconrelay.app.commands.relay;

import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.beaconrelay.app.options.ClusterOptions;
import org.beaconrelay.app.options.OnHost;
import org.beaconrelay.app.options.OptionReader;
import org.beaconrelay.cluster.ClusterSettings.MemberName;
import org.jspecify.annotations.Nullable;

/// The options for a relay's replicas. A relay without replicas has none of them.
///
/// @param members from `--cluster-peers` or `--cluster-dns`; their port can be missing
record ClusterConfig(
    OnHost<Optional<InetSocketAddress>> listen,
    List<MemberName> members,
    @Nullable Path chain,
    @Nullable Path key,
    @Nullable Path ca) {

  static ClusterConfig parse(OptionReader in) {
    OnHost<Optional<InetSocketAddress>> listen = in.onHost(ClusterOptions.LISTEN);
    List<MemberName> peers = in.list(ClusterOptions.PEERS);
    MemberName name = in.find(ClusterOptions.DNS);
    return new ClusterConfig(
        listen,
        name == null ? peers : List.of(name),
        in.find(ClusterOptions.CERT),
        in.find(ClusterOptions.KEY),
        in.find(ClusterOptions.CA));
  }
}
