package org.beaconrelay.app.stored;

import static org.assertj.core.api.Assertions.assertThat;
import static org.beaconrelay.app.stored.StoredSite.serves;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.beaconrelay.app.fixtures.BeaconProcess;
import org.beaconrelay.app.fixtures.Outcome;
import org.beaconrelay.app.fixtures.Processes;
import org.beaconrelay.testing.Needs;
import org.beaconrelay.testing.Patience;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Today's code goes on with the identities, invitations and keys that any release has stored. The
/// second tier reads all lists of brokers, and runs on the oldest files of each kind. The third one
/// runs on the others.
@Needs({"faketime", "vault"})
final class StoredIdentitiesIT {
  private static final Duration PATIENCE = Duration.ofMinutes(2);
  private static final String CERTIFIED = "\"event\":\"certified\"";

  /// The certificates of brokers are past the half of their week then.
  private static final Duration DUE_FOR_RENEWAL = Duration.ofDays(6);

  private static RestoredVault vault;

  @TempDir private Path folder;

  /// The identity of a bridge.
  ///
  /// @param kind the folder with its brokers and invitations
  /// @param name `bridge` for a directory, or that of a file with the entries of a store
  record Identity(String release, String kind, String name) {
    static Identity of(String list) {
      String[] parts = list.replace(".brokers", "").split("/", -1);
      return new Identity(parts[0], parts[1], parts[2]);
    }

    Path file(StoredSite site, String name) {
      return site.file(kind).resolve(name);
    }

    List<String> restore(StoredSite site) throws IOException {
      return name.equals("bridge")
          ? List.of("--identity=" + file(site, name))
          : vault.restore(file(site, name + ".json"));
    }
  }

  @BeforeAll
  static void startVault(@TempDir Path folder) throws IOException {
    vault = new RestoredVault(folder);
  }

  @AfterAll
  static void stopVault() {
    vault.close();
  }

  static List<Identity> all() throws IOException {
    return StoredSite.find("*/*/*.brokers").stream().map(Identity::of).toList();
  }

  static List<Identity> oldest() throws IOException {
    Map<String, Identity> byKind = new LinkedHashMap<>();
    all().stream()
        .filter(identity -> identity.name().matches("bridge|store"))
        .forEach(identity -> byKind.putIfAbsent(identity.kind(), identity));
    return List.copyOf(byKind.values());
  }

  static List<Identity> others() throws IOException {
    List<Identity> others = new ArrayList<>(all());
    others.removeAll(oldest());
    return others;
  }

  @ParameterizedTest
  @MethodSource("all")
  void showsTheSameBrokersAndTheSameCa(Identity identity) throws Exception {
    try (StoredSite site = new StoredSite(folder, identity.release(), Duration.ZERO)) {
      List<String> options = identity.restore(site);

      Outcome listed = site.command("brokers").with(options).start().awaitEnd();

      assertThat(listed.exitCode()).as(listed.err()).isZero();
      String expected = Files.readString(identity.file(site, identity.name() + ".brokers"));
      // Releases before 0.7.0 have no last column.
      assertThat(
              expected.contains("RELAY OPTIONS")
                  ? listed.out()
                  : listed.out().replaceAll("(?m) (RELAY OPTIONS|unknown)$", ""))
          .contains("member", "reusable", "revoked", "unused", "withdrawn")
          .isEqualToNormalizingWhitespace(expected);
      if (Files.exists(identity.file(site, "ca.pem"))) {
        Outcome ca =
            Outcome.of(Stream.concat(Stream.of("ca"), options.stream()).toArray(String[]::new));
        assertThat(identity.file(site, "ca.pem")).as(ca.err()).hasContent(ca.out());
      }
    }
  }

  @ParameterizedTest
  @MethodSource("oldest")
  void servesItsBrokersAndKeepsItsRevocations(Identity identity) throws Exception {
    try (StoredSite site = new StoredSite(folder, identity.release(), DUE_FOR_RENEWAL)) {
      StoredLog links = new StoredLog(site.file("connections.log"));
      StoredLog accesses = new StoredLog(identity.file(site, "access.log"));
      BeaconProcess relay =
          site.startRelay("--connection-log=" + links.file(), "--drain-timeout=1s");
      BeaconProcess bridge =
          site.bridge()
              .with(identity.restore(site))
              .with(StoredSite.through(relay))
              .with("--service=echo=%s,other=%1$s".formatted(site.service.address()))
              .startReady("--access-log=" + accesses.file());

      for (Map.Entry<String, BeaconProcess> broker : startBrokers(site, identity).entrySet()) {
        String name = "\"broker\":\"%s\"".formatted(broker.getKey());
        boolean isRevoked = broker.getKey().matches("revoked|withdrawn");
        String event = isRevoked ? "\"reason\":\"revoked\"" : CERTIFIED;
        Patience.until(PATIENCE, name + " has " + event, () -> accesses.hasNew(name, event));
        if (isRevoked) {
          assertThat(accesses.hasNew(name, CERTIFIED)).as("%s is certified", name).isFalse();
        } else {
          assertThat(serves(broker.getValue())).as("%s serves", name).isTrue();
        }
        broker.getValue().close();
      }

      StoredSite.stop(bridge);
      StoredSite.stop(relay);
      accesses.assertContinued();
      links.assertContinued();
    }
  }

  /// By name. Each knows its relay only from the stored files.
  private static Map<String, BeaconProcess> startBrokers(StoredSite site, Identity identity)
      throws Exception {
    Map<String, BeaconProcess> brokers = new LinkedHashMap<>();
    for (String name : List.of("member", "revoked")) {
      brokers.put(name, site.broker().start("--identity=" + identity.file(site, name)));
    }
    for (String name : List.of("unused", "reusable", "withdrawn")) {
      brokers.put(name, invited(site, identity, name).start());
    }
    if (Files.exists(identity.file(site, "pods.invitation"))) {
      String infoHash = Outcome.of("info-hash", identity.file(site, "ca.pem").toString()).out();
      Path token = vault.admitPods(infoHash.strip());
      brokers.put("pods", invited(site, identity, "pods").start("--token-file=" + token));
    }
    return brokers;
  }

  private static Processes.Command invited(StoredSite site, Identity identity, String name) {
    return site.broker()
        .with("--invite=@" + identity.file(site, name + ".invitation"))
        .with("--identity=" + site.file(name));
  }

  @ParameterizedTest
  @MethodSource("others")
  @Tag("system")
  void soDoesEachOtherIdentity(Identity identity) throws Exception {
    servesItsBrokersAndKeepsItsRevocations(identity);
  }

  static Stream<String> releasesWith(String file) throws IOException {
    return StoredSite.find("*/" + file).stream().map(path -> path.split("/", -1)[0]);
  }

  static Stream<String> setups() throws IOException {
    return releasesWith("setup");
  }

  static Stream<String> pkis() throws IOException {
    return releasesWith("pki");
  }

  /// A broker that dials one replica reaches a bridge that waits at the other.
  @ParameterizedTest
  @MethodSource("setups")
  @Tag("system")
  void theFilesOfSetupStartReplicasAndABridge(String release) throws Exception {
    try (StoredSite site = new StoredSite(folder, release, Duration.ZERO)) {
      List<String> store = vault.restore(site.file("setup/entries.json"));
      for (String host : List.of(site.relayHost, site.replicaHost)) {
        site.command("relay", installed(site, "relay.conf"))
            .startReady(
                "--listen=" + host + ":" + StoredSite.RELAY_PORT,
                "--cluster-listen=" + host + ":7800");
      }
      site.bridge()
          .with(installed(site, "bridge.conf"), "--admin=off")
          .with(store)
          .startReady("--relay=relay.test:" + StoredSite.RELAY_PORT);

      Outcome invited = site.command("invite", "new").with(store).start().awaitEnd();

      assertThat(invited.exitCode()).as(invited.err()).isZero();
      BeaconProcess broker =
          site.broker()
              .with(
                  "--invite=@" + Files.writeString(site.file("new.invitation"), invited.out()),
                  "--identity=" + site.file("new"))
              .start("--relay=replica.test:" + StoredSite.RELAY_PORT);
      assertThat(serves(broker)).as(broker.err()).isTrue();
    }
  }

  /// @return the option for a copy of the file that has the folder and the service of the test
  private static String installed(StoredSite site, String name) throws IOException {
    String text =
        Files.readString(site.file("setup/" + name))
            .replace("/etc/beacon", site.file("setup").toString())
            .replace("127.0.0.1:8300", site.service.address());
    return "--config=" + Files.writeString(site.file(name), text);
  }

  @ParameterizedTest
  @MethodSource("pkis")
  @Tag("system")
  void theFilesOfPkiConnect(String release) throws Exception {
    try (StoredSite site = new StoredSite(folder, release, Duration.ZERO)) {
      List<String> relay = StoredSite.through(site.startRelay());
      site.bridge()
          .with(relay)
          .with(pki(site, "bridge"))
          .start("--service=echo=" + site.service.address());

      BeaconProcess broker = site.broker().with(relay).with(pki(site, "broker")).start();

      assertThat(serves(broker)).as(broker.err()).isTrue();
    }
  }

  private static List<String> pki(StoredSite site, String role) {
    return List.of(
        "--ca=" + site.file("pki/bridge-ca.pem"),
        "--cert=" + site.file("pki/" + role + ".pem"),
        "--key=" + site.file("pki/" + role + ".key"));
  }
}
