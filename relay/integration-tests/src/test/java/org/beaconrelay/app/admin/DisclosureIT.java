package org.beaconrelay.app.admin;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.lang.reflect.RecordComponent;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.beaconrelay.app.fixtures.Outcome;
import org.beaconrelay.app.fixtures.RelayJar;
import org.beaconrelay.app.fixtures.Replicas;
import org.beaconrelay.app.fixtures.TestPki;
import org.beaconrelay.app.options.Option;
import org.beaconrelay.app.options.RelayOptions;
import org.beaconrelay.base.text.JsonValue;
import org.beaconrelay.protocol.Announce;
import org.beaconrelay.protocol.InfoHash;
import org.beaconrelay.protocol.Role;
import org.beaconrelay.server.Addresses;
import org.beaconrelay.server.settings.TeamSettings;
import org.beaconrelay.testing.InfoHashes;
import org.beaconrelay.testing.Needs;
import org.beaconrelay.testing.Patience;
import org.beaconrelay.testing.TestLink;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Gives each name and limit that a relay can be told a value of its own, and looks for that value
/// in the output of `beacon disclose`.
final class DisclosureIT {
  private static final Duration PATIENCE = Duration.ofSeconds(60);

  /// In these tables, `@` stands for the folder of the test.
  private static final Map<String, String> OPTIONS =
      table(
          """
          listen 127.0.0.1:0
          admin 127.0.0.2:0
          config @/relay.properties
          event-loops 3
          pipe-size 128KiB
          pipe-budget 7MiB
          handshake-timeout 101s
          max-wait 102s
          idle-timeout 103s
          half-close-timeout 104s
          user-timeout 105s
          drain-timeout 106s
          keepalive 107s,108s,9
          max-links 201
          max-links-per-address 202
          max-pending 203
          max-pending-per-address 204
          max-waiting-per-hash 205
          announce-rate-per-address 206
          byte-rate-per-pair 301MiB
          byte-rate 302MiB
          allow-hash-file @/list
          allow-from 127.0.0.0/9
          deny-from 192.0.2.0/24
          proxy-protocol-from 198.51.100.0/24
          connection-log @/links.log
          retention 11d
          """);

  private static final Map<String, String> FIRST_REPLICA =
      table(
          """
          cluster-listen %s
          cluster-peers %s
          cluster-cert @/replica.pem
          cluster-ca @/ca.pem
          identity @/identity
          """
              .formatted(replica(0), replica(1)));

  private static final Map<String, String> SECOND_REPLICA =
      table(
          """
          cluster-listen %s
          cluster-dns %s
          cluster-cert @/replica.pem
          cluster-ca @/ca.pem
          tls-cert @/outer.pem
          """
              .formatted(replica(1), replica(0)));

  /// @param component of [TeamSettings]
  private record Field(String component, String inList, String disclosed) {}

  private static final List<Field> FIELDS =
      List.of(
          new Field("name", "name=\"Büro Nord\"", "name=\"Büro Nord\""),
          new Field("bytesPerSecond", "byte-rate=303MiB", "byte_rate=" + (303 << 20)),
          new Field("maxLinks", "max-links=207", "max_links=207"));

  private final InfoHash named = InfoHashes.random();
  private final InfoHash limited = InfoHashes.random();
  private final InfoHash plain = InfoHashes.random();

  @TempDir private Path folder;

  private static Map<String, String> table(String text) {
    return text.lines()
        .map(line -> line.split(" ", 2))
        .collect(Collectors.toMap(words -> words[0], words -> words[1]));
  }

  private static String replica(int index) {
    return Addresses.format(Replicas.clusterAddress(index));
  }

  private String inFolder(String value) {
    return value.replace("@", folder.toString());
  }

  private RelayJar start(Map<String, String> options, String more) throws IOException {
    List<String> flags = new ArrayList<>(List.of("--require-proof=off"));
    options.forEach((key, value) -> flags.addAll(List.of("--" + key, inFolder(value))));
    Stream.of(more.split(" ", -1)).map(this::inFolder).forEach(flags::add);
    return RelayJar.start(List.of(), folder, flags);
  }

  private static String disclose(RelayJar relay, String... options) {
    List<String> arguments =
        new ArrayList<>(List.of("disclose", "--admin", relay.admin().getAuthority()));
    arguments.addAll(List.of(options));
    Outcome outcome = Outcome.of(arguments.toArray(String[]::new));
    assertThat(outcome.err()).isEmpty();
    return outcome.out();
  }

  /// The text with each row on one line.
  private static String rows(RelayJar relay) {
    return disclose(relay).replace("\n    ", " ");
  }

  private static void awaitRow(RelayJar relay, String row) {
    Patience.until(PATIENCE, "it discloses " + row, () -> rows(relay).contains(row));
  }

  private void assertOptions(RelayJar relay, Map<String, String> options) {
    String rows = rows(relay);
    List<Map<String, String>> json =
        JsonValue.orNull(disclose(relay, "--json").getBytes(UTF_8))
            .at("/options")
            .elements()
            .stream()
            .map(JsonValue::fieldTexts)
            .toList();
    options.forEach(
        (key, value) -> {
          assertThat(rows).contains("option=%s value=%s\n".formatted(key, inFolder(value)));
          assertThat(json).contains(Map.of("option", key, "value", inFolder(value)));
        });
  }

  @Test
  void theTablesHaveEachOptionAndFieldThatAddsData() {
    assertThat(
            Stream.of(OPTIONS, FIRST_REPLICA, SECOND_REPLICA)
                .flatMap(table -> table.keySet().stream()))
        .hasSameElementsAs(
            RelayOptions.ALL.all().stream()
                .filter(option -> option.data() == Option.Data.ADDS_DATA)
                .map(Option::key)
                .toList());
    assertThat(OPTIONS.values()).doesNotHaveDuplicates();
    assertThat(Stream.of(TeamSettings.class.getRecordComponents()).map(RecordComponent::getName))
        .hasSameElementsAs(FIELDS.stream().map(Field::component).toList());
  }

  @Test
  void disclosesEachNameAndLimit() throws Exception {
    String inList = FIELDS.stream().map(Field::inList).collect(Collectors.joining(" "));
    String fields = FIELDS.stream().map(Field::disclosed).collect(Collectors.joining(" "));
    String staying = "%s %s\n%s max-links=208\n".formatted(named.toHex(), inList, limited.toHex());
    Path list = Files.writeString(folder.resolve("list"), staying + plain.toHex() + "\n");
    Files.setLastModifiedTime(list, FileTime.fromMillis(0)); // or the start waits for more lines
    Files.writeString(folder.resolve("relay.properties"), "log-level=info\n");
    try (RelayJar relay = start(OPTIONS, "--tls=off")) {
      relay.awaitReady();
      assertOptions(relay, OPTIONS);
      assertThat(rows(relay))
          .contains("info_hash=%s %s pseudonym=".formatted(named.toHex(), fields))
          .contains("info_hash=%s max_links=208 pseudonym=".formatted(limited.toHex()))
          .contains("info_hash=%s pseudonym=".formatted(plain.toHex()));

      try (TestLink bridge = TestLink.announce(relay.address(), Role.BRIDGE, named);
          TestLink broker = TestLink.announce(relay.address(), Role.BROKER, named)) {
        bridge.awaitPaired();
        broker.awaitPaired();
        broker.send(new byte[401]);
        bridge.receive(401);
        bridge.send(new byte[402]);
        broker.receive(402);
        assertThat(rows(relay)).containsPattern("bridge_cas:\n  pseudonym=ca-\\w+ pairs=1 ");
      }
      awaitRow(
          relay,
          fields
              + " links=0 waiting_bridges=0 waiting_brokers=0 pairs=0 pairs_opened=1"
              + " refused_links=0 to_broker_bytes=402 to_bridge_bytes=401\n");

      assertThat(disclose(relay, "--explain"))
          .contains("Listed info_hashes: 3. Named teams: 1.")
          .contains("| the list of --allow-hash-file, which maps each info_hash to the name")
          .doesNotContain(named.toHex(), "Nord");

      Files.writeString(list, staying);
      awaitRow(relay, "state=removed");
      assertThat(rows(relay)).containsPattern(plain.toHex() + " pseudonym=\\S+ state=removed");
    }
  }

  @Test
  void disclosesWhatAReloadHasApplied() throws Exception {
    Path file = Files.writeString(folder.resolve("relay.properties"), "deny-from=192.0.2.1\n");
    try (RelayJar relay = RelayJar.readyWithAdmin(folder, "--config=" + file)) {
      assertThat(rows(relay))
          .containsPattern("option=max-links value=\\d+\n")
          .contains("\nallowed: none\n", "\nteams: none\n");
      Files.writeString(file, "deny-from=192.0.2.2\n");
      assertOptions(relay, Map.of("deny-from", "192.0.2.1"));
      relay.hangUp();
      awaitRow(relay, "option=deny-from value=192.0.2.2\n");
    }
  }

  @Test
  @Needs("openssl")
  void disclosesCertificatesAndWhatReplicasHaveSent() throws Exception {
    TestPki.create(folder)
        .issue("replica", "subjectAltName=DNS:name-of-replicas")
        .issue("outer", "subjectAltName=DNS:name-of-relay");
    String both = "--listen 127.0.0.1:0 --admin 127.0.0.1:0 --cluster-key @/replica.key";
    try (RelayJar first = start(FIRST_REPLICA, both);
        RelayJar second = start(SECOND_REPLICA, both + " --tls-key @/outer.key")) {
      InetSocketAddress address = first.awaitReady().address();
      second.awaitReady();
      assertOptions(first, FIRST_REPLICA);
      assertOptions(second, SECOND_REPLICA);
      try (TestLink bridge =
          TestLink.announceTls(address, Announce.of(Role.BRIDGE, plain)).accepted()) {
        bridge.awaitWaiting();
        awaitRow(second, "info_hash=%s replica=%s waited_ms=".formatted(plain.toHex(), replica(0)));
        assertThat(rows(second))
            .contains(": 0 links open", "replica=%s waiting_bridges=1\n".formatted(replica(0)))
            .containsPattern("option=tls .* names=name-of-relay ")
            .containsPattern("option=cluster-cert .* names=name-of-replicas ")
            .contains("option=cluster-ca subject=")
            .doesNotContain("outer.key", "replica.key");
      }
    }
  }
}
