package org.beaconrelay.app.commands.relay;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.beaconrelay.app.fixtures.Outcome;
import org.beaconrelay.app.fixtures.RelayJar;
import org.beaconrelay.app.fixtures.Replicas;
import org.beaconrelay.server.Addresses;
import org.beaconrelay.testing.Patience;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A replica has a public address that only the others can reach.
@Tag("system")
final class ReplicaBehindNatIT {
  private static final Duration PATIENCE = Duration.ofSeconds(30);
  private static final InetSocketAddress PRIVATE = Replicas.clusterAddress(10);
  private static final InetSocketAddress PUBLIC = Replicas.clusterAddress(11);
  private static final InetSocketAddress OTHER = Replicas.clusterAddress(12);
  private static final InetSocketAddress NEVER_STARTED = Replicas.clusterAddress(13);
  private static final InetSocketAddress SUCCESSOR = Replicas.clusterAddress(14);

  @TempDir private Path folder;
  private ServerSocket nat;
  private Thread accepting;
  private volatile InetSocketAddress mapped = PRIVATE;

  @BeforeEach
  void startNat() throws Exception {
    Replicas.issueCertificate(folder);
    nat = new ServerSocket(PUBLIC.getPort(), 0, PUBLIC.getAddress());
    accepting = Thread.startVirtualThread(this::accept);
  }

  /// The port is free only when the thread has left `accept`.
  @AfterEach
  void stopNat() throws IOException, InterruptedException {
    nat.close();
    accepting.join();
  }

  @Test
  void missesAStoppedReplicaButNotItself() throws Exception {
    try (RelayJar other = start(OTHER, PUBLIC, OTHER);
        RelayJar relay = start(PRIVATE, PUBLIC, OTHER)) {
      awaitAbsent(relay, 2);
      int earlierChars = relay.err().length();
      other.kill();
      awaitAbsent(relay, 1, OTHER);
      relay.awaitErr("Connection refused");
      assertThat(relay.err().substring(earlierChars)).doesNotContain(Addresses.format(PUBLIC));
    }
  }

  /// The only address that does not answer need not be its own.
  @Test
  void missesAReplicaIfTheListHasOnlyOthers() throws Exception {
    try (RelayJar other = start(OTHER, PUBLIC, NEVER_STARTED);
        RelayJar relay = start(PRIVATE, OTHER, NEVER_STARTED)) {
      awaitAbsent(other, 2, NEVER_STARTED);
      awaitAbsent(relay, 2, NEVER_STARTED);
    }
  }

  @Test
  void missesAReplicaThatHasTakenOverItsAddress() throws Exception {
    try (RelayJar _ = start(OTHER, PUBLIC, OTHER);
        RelayJar relay = start(PRIVATE, PUBLIC, OTHER)) {
      awaitAbsent(relay, 2);

      stopNat();
      try (RelayJar _ = start(PUBLIC, PUBLIC, OTHER)) {
        awaitAbsent(relay, 3);
      }
      awaitAbsent(relay, 2, PUBLIC);
    }
  }

  @Test
  void missesAReplicaThatHasTakenOverItsMappedPort() throws Exception {
    try (RelayJar _ = start(OTHER, PUBLIC, OTHER);
        RelayJar relay = start(PRIVATE, PUBLIC, OTHER)) {
      awaitAbsent(relay, 2);
      mapped = SUCCESSOR;
      try (RelayJar _ = start(SUCCESSOR, PUBLIC, OTHER)) {
        awaitAbsent(relay, 3);
      }
      awaitAbsent(relay, 2, PUBLIC);
    }
  }

  private RelayJar start(InetSocketAddress listen, InetSocketAddress... peers) throws IOException {
    String list = Stream.of(peers).map(Addresses::format).collect(Collectors.joining(","));
    return RelayJar.readyWithAdmin(
        folder, Replicas.clusterOptions(folder, listen, list).toArray(String[]::new));
  }

  private static void awaitAbsent(RelayJar relay, int members, InetSocketAddress... absent) {
    Replicas.awaitMembers(relay, members);
    Patience.until(
        PATIENCE,
        "the absent replicas are " + List.of(absent),
        () -> Replicas.metric(relay, "beacon_replicas_absent") == absent.length);
    for (InetSocketAddress address : absent) {
      assertThat(Outcome.of("status", "--admin=" + relay.admin().getAuthority()).out())
          .contains("no connection to replica " + Addresses.format(address));
    }
  }

  private void accept() {
    try {
      while (true) {
        Socket outer = nat.accept();
        Thread.startVirtualThread(() -> forward(outer));
      }
    } catch (IOException _) {
      // Closed.
    }
  }

  private void forward(Socket outer) {
    InetSocketAddress to = mapped;
    try (outer) {
      if (!outer.getInetAddress().equals(to.getAddress())) {
        Socket inner = new Socket(to.getAddress(), to.getPort(), outer.getInetAddress(), 0);
        Thread.startVirtualThread(() -> copy(inner, outer));
        copy(outer, inner);
      }
    } catch (IOException _) {
      // The relay has not started yet.
    }
  }

  private static void copy(Socket from, Socket to) {
    try (to) {
      from.getInputStream().transferTo(to.getOutputStream());
    } catch (IOException _) {
      // The other direction has ended.
    }
  }
}
