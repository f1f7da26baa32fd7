package org.beaconrelay.app.admin;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.URLConnection;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.beaconrelay.app.admin.facts.BridgeCas;
import org.beaconrelay.app.fixtures.Metrics;
import org.beaconrelay.app.fixtures.Outcome;
import org.beaconrelay.app.fixtures.RelayJar;
import org.beaconrelay.protocol.InfoHash;
import org.beaconrelay.protocol.Role;
import org.beaconrelay.testing.InfoHashes;
import org.beaconrelay.testing.Patience;
import org.beaconrelay.testing.TestLink;
import org.beaconrelay.testing.TestPair;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// The traffic of bridge CAs at the admin port of a relay.
@Timeout(120)
@Tag("slow")
final class RelayTrafficIT {
  private static final Duration PATIENCE = Duration.ofSeconds(60);

  @TempDir private Path folder;
  private final List<TestPair> pairs = new ArrayList<>();

  @AfterEach
  void closePairs() throws IOException {
    for (TestPair pair : pairs) {
      pair.close();
    }
  }

  private void open(RelayJar relay, InfoHash ca) throws IOException {
    TestLink bridge = TestLink.announce(relay.address(), Role.BRIDGE, ca);
    bridge.awaitWaiting();
    TestLink broker = TestLink.announce(relay.address(), Role.BROKER, ca);
    broker.awaitPaired();
    pairs.add(new TestPair(bridge, broker, ca, bridge.awaitPaired()));
  }

  /// Each pair moves less than the one before. Repeats that until the page matches.
  private String awaitUnderLoad(RelayJar relay, String path, String pattern) {
    StringBuilder page = new StringBuilder();
    Patience.until(
        PATIENCE,
        path + " has " + pattern,
        () -> {
          try {
            for (int i = 0; i < pairs.size(); i++) {
              pairs.get(i).bridge().send(new byte[32_768 >> i]);
              pairs.get(i).broker().receive(32_768 >> i);
            }
            URLConnection connection = relay.admin().resolve(path).toURL().openConnection();
            connection.setReadTimeout((int) PATIENCE.toMillis());
            try (InputStream answer = connection.getInputStream()) {
              page.replace(0, page.length(), new String(answer.readAllBytes(), UTF_8));
            }
          } catch (IOException e) {
            throw new UncheckedIOException(e);
          }
          return page.toString().matches("(?s).*" + pattern + ".*");
        });
    return page.toString();
  }

  @Test
  void namesTheBusiestWithoutAnInfoHash() throws Exception {
    List<InfoHash> cas = new ArrayList<>();
    List<String> lines = new ArrayList<>();
    for (int i = 0; i < BridgeCas.LISTED_CAS + 2; i++) {
      cas.add(InfoHashes.random());
      lines.add(cas.get(i).toHex() + (i == 1 || i == 2 ? " # name=shop" : " # confidential"));
    }
    Path hashes = Files.write(folder.resolve("hashes"), lines);
    try (RelayJar relay = RelayJar.readyWithAdmin(folder, "--allow-hash-file=" + hashes)) {
      for (InfoHash ca : cas) {
        open(relay, ca);
      }
      List<String> disclosed =
          Outcome.of("disclose", "--pseudonyms", "--admin", relay.admin().getAuthority())
              .out()
              .lines()
              .toList();
      assertThat(disclosed)
          .hasSameSizeAs(cas)
          .allMatch(line -> line.matches("ca-[0-9a-f]{10} [0-9a-f]{64}"));
      assertThat(Outcome.of("disclose", "--pseudonyms", "--json").err())
          .contains("give only one of");
      String busiest =
          disclosed.stream()
              .filter(line -> line.endsWith(cas.getFirst().toHex()))
              .findAny()
              .orElseThrow()
              .split(" ", -1)[0];

      String rates = ": pairs 1, to brokers [0-9.]+ .iB/s, to bridges 0 B/s\n";
      String text =
          awaitUnderLoad(
              relay,
              "/status.txt",
              "12 open\nbridge CA +%s%steam +shop: pairs 2, [^\n]*\n(bridge CA +ca-[^\n]*\n){9}links"
                  .formatted(busiest, rates));
      String json =
          awaitUnderLoad(
              relay,
              "/status",
              "\"busiest\":\\[\\{\"pseudonym\":\"%s\",\"name\":null,\"pairs\":1,".formatted(busiest)
                  + ".*\"other\":\\{\"cas\":2,\"pairs\":2,\"to_broker_bytes_per_second\":[1-9]");
      String metrics =
          awaitUnderLoad(
              relay,
              "/metrics",
              "beacon_ca_bytes_per_second\\{ca=\"%s\",direction=\"to_broker\",name=\"%s\"} [1-9]"
                  .formatted(busiest, busiest));
      assertThat(Metrics.parse(metrics).samples().entrySet())
          .filteredOn(sample -> sample.getKey().startsWith("beacon_ca_pairs{"))
          .hasSize(BridgeCas.LISTED_CAS + 1)
          .allMatch(sample -> sample.getValue() == (sample.getKey().contains("other") ? 2 : 1));
      assertThat(text + json + metrics)
          .doesNotContain("confidential")
          .doesNotContain(cas.stream().map(ca -> ca.toHex().substring(0, 10)).toList());
    }
  }

  @Test
  void showsEachNamedTeamAndThoseInTroubleFirst() throws Exception {
    InfoHash shop = InfoHashes.random();
    InfoHash lost = InfoHashes.random();
    InfoHash full = InfoHashes.random();
    List<String> lines = new ArrayList<>();
    lines.add(shop.toHex() + " name=shop byte-rate=20MiB max-links=9");
    lines.add(lost.toHex() + " name=z<b>\\ü");
    lines.add(full.toHex() + " name=zz max-links=2");
    for (int i = 0; i < 3_000; i++) {
      lines.add(InfoHashes.random().toHex() + " name=idle-" + i);
    }
    Path hashes = Files.write(folder.resolve("hashes"), lines);
    try (RelayJar relay = RelayJar.readyWithAdmin(folder, "--allow-hash-file=" + hashes);
        TestLink alone = TestLink.announce(relay.address(), Role.BROKER, lost);
        TestLink first = TestLink.announce(relay.address(), Role.BRIDGE, full);
        TestLink last = TestLink.announce(relay.address(), Role.BRIDGE, full)) {
      alone.awaitWaiting();
      first.awaitWaiting();
      last.awaitWaiting();
      try (TestLink refused = TestLink.announce(relay.address(), Role.BRIDGE, full)) {
        refused.awaitRejected();
      }
      open(relay, shop);
      String idle = "pairs 0, to brokers 0 B/s, to bridges 0 B/s; ";
      assertThat(awaitUnderLoad(relay, "/status.txt", "shop: pairs 1, to brokers [0-9.]+ .iB/s"))
          .containsSubsequence(
              "z<b>\\ü: " + idle + "BRIDGE MISSING, 1 broker link waits; links 1\n",
              "zz: " + idle + "a bridge waits here; links 2 of at most 2, 1 refused\n",
              "bridge only in pairs; links 2 of at most 9; byte-rate 20.0 MiB/s\n",
              "idle-0: " + idle + "no bridge here; links 0\n",
              "2903 more: pairs 0, to brokers 0 B/s, to bridges 0 B/s; beacon top --name NAME");

      String admin = "--admin=" + relay.admin().getAuthority();
      assertThat(Outcome.of("top", admin, "--name=e-2999").out())
          .containsPattern("none  idle-2999\n.* 1 +\\(3002 more\\)");
      assertThat(Outcome.of("top", admin, "--name=z", "--rows=1").out()).contains("missing  z<b>");

      String metrics =
          awaitUnderLoad(
              relay, "/metrics", "team_bytes_total\\{direction=\"to_broker\",name=\"shop\"} [1-9]");
      assertThat(metrics)
          .contains(
              "beacon_team_brokers_without_bridge{name=\"z<b>\\\\ü\"} 1.0",
              "beacon_team_limited_links_total{name=\"zz\"} 1.0",
              "beacon_team_links{name=\"zz\",state=\"waiting_bridge\"} 2.0",
              "beacon_team_links{name=\"shop\",state=\"paired\"} 2.0",
              "beacon_team_pairs_opened_total{name=\"shop\"} 1.0",
              "beacon_team_pairs{name=\"idle-0\"} 0.0",
              "beacon_teams_without_series 2003.0")
          .doesNotContain(shop.toHex().substring(0, 10));
    }
  }

  @Test
  void aNameIsNotHiddenByLongerOnes() throws Exception {
    InfoHash busy = InfoHashes.random();
    List<String> lines =
        List.of(busy.toHex() + " name=shop-eu", InfoHashes.random().toHex() + " name=shop");
    Path hashes = Files.write(folder.resolve("hashes"), lines);
    try (RelayJar relay = RelayJar.readyWithAdmin(folder, "--allow-hash-file=" + hashes)) {
      open(relay, busy);
      String admin = "--admin=" + relay.admin().getAuthority();
      assertThat(Outcome.of("top", admin, "--name=shop", "--rows=1").out())
          .contains("none  shop\n");
    }
  }

  @Test
  void showsThatPairsWaitForARateLimit() throws Exception {
    try (RelayJar relay = RelayJar.readyWithAdmin(folder, "--byte-rate=64KiB")) {
      open(relay, InfoHashes.random());
      awaitUnderLoad(
          relay, "/status.txt", "pairs wait +[1-9]\\d* times per second for a byte rate limit, 0 ");
      awaitUnderLoad(relay, "/status", "\"cpu_wait_percent\":\\d+,\"rate_waits_per_second\":[1-9]");
    }
  }
}
