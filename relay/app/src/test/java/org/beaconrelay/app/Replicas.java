package org.beaconrelay.app;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.beaconrelay.testing.Patience;
import org.beaconrelay.testing.StablePorts;

/// Relays of one cluster, each with its own loopback address for the others.
///
/// **Owns:** their processes.
final class Replicas implements AutoCloseable {
  static final int CLUSTER_PORT = 7800;

  private static final String NAME = "subjectAltName=DNS:beacon-replicas";
  private static final Duration PATIENCE = Duration.ofSeconds(60);

  /// Other tests on this host may run replicas too, so each process has its own network.
  private static final String NETWORK =
      "127.%d.%d."
          .formatted(
              1 + ProcessHandle.current().pid() / 256 % 250, ProcessHandle.current().pid() % 256);

  private final Path folder;
  private final String[] options;
  private final List<RelayJar> relays = new ArrayList<>();

  private Replicas(Path folder, String... options) {
    this.folder = folder;
    this.options = options;
  }

  /// Starts replicas, and waits until they know each other.
  ///
  /// @param folder for their files
  /// @param options further ones of each relay
  static Replicas start(Path folder, int count, String... options) throws Exception {
    issueCertificate(folder);
    Replicas replicas = new Replicas(folder, options);
    try {
      for (int i = 0; i < count; i++) {
        replicas.relays.add(replicas.start(i, StablePorts.next()));
      }
      for (RelayJar relay : replicas.relays) {
        relay.awaitReady();
      }
      replicas.awaitJoined();
      return replicas;
    } catch (Exception | AssertionError e) {
      replicas.close();
      throw e;
    }
  }

  static void issueCertificate(Path folder) throws Exception {
    TestPki.create(folder).issue("replica", NAME);
  }

  private RelayJar start(int index, int port) throws IOException {
    List<String> all = new ArrayList<>(List.of("--admin", "127.0.0.1:0"));
    all.addAll(clusterOptions(folder, index));
    all.addAll(List.of(options));
    all.addAll(List.of("--listen", "127.0.0.1:" + port));
    return RelayJar.start(folder, all.toArray(String[]::new));
  }

  static List<String> clusterOptions(Path folder, int index) {
    return clusterOptions(folder, clusterAddress(index), "%1$s1,%1$s2,%1$s3".formatted(NETWORK));
  }

  static List<String> clusterOptions(Path folder, InetSocketAddress listen, String peers) {
    return List.of(
        "--cluster-listen",
        listen.getHostString() + ":" + listen.getPort(),
        "--cluster-peers",
        peers,
        "--cluster-cert",
        folder.resolve("replica.pem").toString(),
        "--cluster-key",
        folder.resolve("replica.key").toString(),
        "--cluster-ca",
        folder.resolve("ca.pem").toString());
  }

  /// Where a replica accepts connections of the others.
  static InetSocketAddress clusterAddress(int index) {
    return new InetSocketAddress(NETWORK + (index + 1), CLUSTER_PORT);
  }

  RelayJar get(int index) {
    return relays.get(index);
  }

  /// Where endpoints connect to a replica.
  InetSocketAddress address(int index) {
    return get(index).address();
  }

  int count() {
    return relays.size();
  }

  /// Waits until every replica is connected to all others.
  void awaitJoined() {
    for (RelayJar relay : relays) {
      awaitMembers(relay, relays.size());
    }
  }

  /// Waits until a relay is connected to `count` - 1 others.
  static void awaitMembers(RelayJar relay, int count) {
    Patience.until(
        PATIENCE,
        "there are %d replicas".formatted(count),
        () -> metric(relay, "beacon_replicas") == count);
  }

  static double metric(RelayJar relay, String name) {
    try {
      return Metrics.read(relay.admin()).get(name);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /// Starts a replica again, at the same address for endpoints.
  void restart(int index) throws IOException {
    int port = address(index).getPort();
    get(index).close();
    relays.set(index, start(index, port));
    get(index).awaitReady();
  }

  @Override
  public void close() {
    relays.forEach(BeaconProcess::close);
  }
}
