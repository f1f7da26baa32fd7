package org.beaconrelay.app.options;

import static org.beaconrelay.app.options.Option.Data.ADDS_DATA;
import static org.beaconrelay.app.options.Option.Data.ADDS_KEY;
import static org.beaconrelay.app.options.OptionGroup.REPLICAS;

import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.beaconrelay.app.values.ListenAddresses;
import org.beaconrelay.app.values.MemberNames;
import org.beaconrelay.app.values.ValueType;
import org.beaconrelay.cluster.ClusterSettings.MemberName;

/// The options of `beacon relay` for several replicas that act as one relay.
public final class ClusterOptions {
  static final OptionSet ALL = new OptionSet();

  public static final Option<Optional<InetSocketAddress>> LISTEN =
      ALL.add(REPLICAS, "cluster-listen", ListenAddresses.TYPE.optional(), Optional.empty())
          .data(ADDS_DATA)
          .help(
              "Address for the other replicas, such as `10.0.0.1:7800`. Uses the next port too. Let"
                  + " only replicas reach them.");

  public static final Option<List<MemberName>> PEERS =
      ALL.add(REPLICAS, "cluster-peers", MemberNames.TYPE.list())
          .data(ADDS_DATA)
          .help(
              "The other replicas, by default at the port of `--cluster-listen`. The list may"
                  + " include this replica.");

  public static final Option<MemberName> DNS =
      ALL.add(REPLICAS, "cluster-dns", MemberNames.TYPE.labelled("NAME"))
          .data(ADDS_DATA)
          .help(
              "Instead of `--cluster-peers`: a name with the addresses of all replicas, such as a"
                  + " headless Kubernetes Service.");

  public static final Option<Path> CERT =
      ALL.add(REPLICAS, "cluster-cert", ValueType.FILE)
          .data(ADDS_DATA)
          .help(
              "Certificate (PEM) for TLS clients and servers, with a DNS name that all replicas"
                  + " share. Reloaded when it changes.");

  public static final Option<Path> KEY =
      ALL.add(REPLICAS, "cluster-key", ValueType.SECRET_FILE)
          .data(ADDS_KEY)
          .help("Key of `--cluster-cert`: PEM, unencrypted.");

  public static final Option<Path> CA =
      ALL.add(REPLICAS, "cluster-ca", ValueType.FILE)
          .data(ADDS_DATA)
          .help("CAs (PEM) of the replicas' certificates. Reloaded when it changes.");

  private ClusterOptions() {}
}
