package org.beaconrelay.app.terminal;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import org.beaconrelay.app.fixtures.Outcome;
import org.beaconrelay.app.options.BridgeOptions;
import org.beaconrelay.app.options.BrokerOptions;
import org.beaconrelay.app.options.Option;
import org.beaconrelay.app.options.OptionReader;
import org.beaconrelay.app.options.OptionSet;
import org.beaconrelay.app.options.RelayOptions;
import org.beaconrelay.app.values.BadValueException;
import org.beaconrelay.identity.directory.BridgeFolder;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// No message shows a password or an invitation, wherever it was given by mistake.
final class SecretsTest {
  @TempDir private Path folder;

  private static void assertHidden(Outcome outcome) {
    assertThat(outcome.exitCode()).isNotEqualTo(ExitCode.OK);
    assertThat(outcome.err()).startsWith("beacon: ").doesNotContain("hunter");
    assertThat(outcome.out()).doesNotContain("hunter2");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "bridge --proxy user:hunter2:host:3128",
        "bridge --proxy \"user:hunter2\"",
        "bridge --proxy hunter2",
        "bridge --poxy=user:hunter2@host:3128",
        "bridge --poxy user:hunter2@host:3128",
        "bridge --proxyuser:hunter2@host:3128",
        "bridge --proxy http://user:with hunter2@host:3128",
        "bridge --proxy http://user:with -hunter2@host:3128",
        "bridge http://user:hunter2@host:3128",
        "bridge --relay http://user:hunter2@host:3128",
        "relay http://user:hunter2@host:3128",
        "http://user:hunter2@host:3128",
        "bridge --service https://user:hunter2==@host:8200",
        "bridge --relay user:hunter2,user:hunter2,x@host:1",
        "bridge --send-proxy v2=hunter2,x@host",
        "bridge --service user:12=hunter2,x@host:1",
        "bridge --ca https://user:hunter2,x@host/ca.pem --cert a,b --key a,b",
        "relay --connection-log https://user:hunter2/x@host",
        "relay --connection-log syslog+tls://user:hunter2/x@host",
        "relay --connection-log https://user:with -hunter2@host",
        "relay --connection-log https://user:with --hunter2@host",
        "relay --connection-log https://user:with -hunter2:x@host",
        "relay --connection-log https://user:with -hunter2=x@host",
        "relay --connection-log https://user:with --hunter2=x@host",
        "relay --connection-log https://user:with --hunter2:x@host",
        "bridge --proxy user:with --hunterTwo=x:host:3128",
        "doctor --replicas http://user:hunter2 x@host:1",
        "relay --config user:hunter2@host/relay.conf",
        "relay --identity user:hunter2@host --check-config",
        "info-hash user:hunter2@host",
        "report transparency --from=2026-01-01 --to=2026-01-02 user:hunter2@host",
        "relay --check-config=user:hunter2@host",
        "setup --relay http://user:hunter2,x@host:1",
        "doctor --replicas http://user:hunter2,x@host:1",
        "broker --invite hunter2",
        "broker --invite beacon1_hunter2",
        "broker --invite @beacon1_hunter2",
        "broker --inivte=beacon1_hunter2",
        "broker beacon1_hunter2",
        "broker hunter2",
        "info-hash beacon1_hunter2",
        "status --admin http://user:hunter2@host:x",
        "beacon1_hunter2"
      })
  void onTheCommandLine(String arguments) {
    assertHidden(Outcome.of(arguments.split(" ", -1)));
  }

  /// Options split their values at commas, slashes and equals signs, which a password can have too.
  @ParameterizedTest
  @ValueSource(
      strings = {
        "https://user:hunter2==@host:1",
        "https://user:hunter2,x=hunter2@host:1",
        "user:hunter2/x@host:1",
        "user:hunter2@tcp(host:1)/db?tls=true",
        "127.0.0.1:1=user:hunter2@host"
      })
  void inAPartOfAValue(String value) {
    List<String> advice = new ArrayList<>();
    for (OptionSet options : List.of(RelayOptions.ALL, BridgeOptions.ALL, BrokerOptions.ALL)) {
      for (Option<?> option : options.all()) {
        if (option.type().label().matches(".*(FILE|DIR)") && !value.contains("://")) {
          continue; // it can be a path, and messages name paths
        }
        try {
          option.type().parse(value);
        } catch (BadValueException e) {
          advice.add(e.advice());
        }
      }
    }
    assertThat(advice).isNotEmpty().noneMatch(text -> text.contains("hunter2"));
  }

  @Test
  void inAnArgumentWithABlank() {
    assertHidden(Outcome.of("relay", "--proxy http://user:hunter2=x@host:1"));
    assertHidden(Outcome.of("relay", "--config", "https://user:hunter2 x@host/relay.conf"));
  }

  @Test
  void aWrongValueBesideOneWithAnAtSignIsNamedByItsPlace() {
    assertThat(Outcome.of("bridge", "--service=my web=host:80,db=unix:/run/db@16/socket").err())
        .contains("value 1 of 2: a part of it is not a name for a service");
  }

  @Test
  void aWrongPartOfAValueWithoutAPasswordIsShown() {
    assertThat(Outcome.of("relay", "--deny-from=10.0.0.0/8,ten/8").err())
        .contains("\"ten\" is not an IP address");
  }

  @ParameterizedTest
  @CsvSource({
    "BEACON_PROXY, user:hunter2:host:3128",
    "BEACON_PROXY, \"user:hunter2\"",
    "HTTPS_PROXY, user:hunter2:host:3128",
    "https_proxy, socks5://user:hunter2@host:3128",
    "BEACON_INVITE, hunter2"
  })
  void inTheEnvironment(String variable, String value) {
    assertHidden(Outcome.of(Map.of(variable, value), new byte[0], "broker"));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "proxy=user:hunter2:host:3128",
        "poxy=user:hunter2@host:3128",
        "invite=hunter2",
        "ca=http://user:hunter2 #x@host",
        "hunter2",
        "beacon1_hunter2"
      })
  void inAFile(String line) throws Exception {
    Path file = Files.writeString(folder.resolve("broker.properties"), line);
    assertHidden(Outcome.of("broker", "--config", file.toString()));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "proxy=http://jane:24680 #x@proxy",
        "proxy=http://jane:24680 #x@proxy:3128",
        "BEACON_PROXY = jane:24680\t# x #y@proxy"
      })
  void aCommentMayHaveCutThePasswordOfAProxy(String line) throws Exception {
    Outcome outcome = checkBridgeWith(line);
    assertThat(outcome.err()).contains("line 1 key proxy: has @ in its comment");
    assertThat(outcome.out() + outcome.err()).doesNotContain("jane", "24680");
    assertThat(outcome.exitCode()).isEqualTo(78);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "proxy=\"http://jane:24680 #x@proxy:3128\" # ask root@example.com",
        "proxy=http://jane:24680#x@proxy:3128 # no blank",
        "# ask root@example.com\nproxy=http://proxy:3128\npool=2 # root@example.com:22"
      })
  void otherCommentsAreAccepted(String line) throws Exception {
    Outcome outcome = checkBridgeWith(line);
    assertThat(outcome.exitCode()).as(outcome.err()).isZero();
    assertThat(outcome.out()).contains("proxy:3128").doesNotContain("24680");
  }

  @ParameterizedTest
  @ValueSource(strings = {"\"./relay # copied", "'./relay' old # from root@relay1:22"})
  void anOpenQuoteMakesNoCommentAPartOfAPath(String value) throws Exception {
    Path file = Files.writeString(folder.resolve("relay.conf"), "identity=" + value);
    assertThat(Outcome.of("relay", "--check-config", "--config=" + file).err())
        .contains("begins with a quote");
  }

  private Outcome checkBridgeWith(String line) throws Exception {
    return Outcome.of(
        "bridge",
        "--check-config",
        "--relay=127.0.0.1:1",
        "--service=127.0.0.1:2",
        "--identity=" + folder.resolve("identity"),
        "--config=" + Files.writeString(folder.resolve("bridge.conf"), line));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "broker --check-config --invite=",
        "check --check-config --invite=",
        "relay --tls=",
        "info-hash "
      })
  void everyInvitationIsRefusedAsAnArgument(String start) throws Exception {
    BridgeFolder bridge = BridgeFolder.openOrCreate(folder, InstantSource.system());
    bridge.setRelay(Map.of("relay", "127.0.0.1:1"));
    String once = bridge.invite("broker", new TreeSet<>(), false, Duration.ofHours(1)).toText();
    for (String text :
        List.of(once, once.replace("beacon1_", "beaconjoin1_"), once.replace("1_e", "1_\n>e"))) {
      Outcome outcome = Outcome.of((start + text).split(" ", -1));
      assertThat(outcome.exitCode()).isEqualTo(ExitCode.USAGE);
      assertThat(outcome.err()).contains("--invite @FILE").doesNotContain(once.substring(20, 40));
    }
    Path file = Files.writeString(folder.resolve("beacon1_invitation"), once);
    Outcome taken =
        Outcome.of("broker", "--check-config", "--listen=127.0.0.1:0", "--invite=@" + file);
    assertThat(taken.exitCode()).as(taken.err()).isZero();
  }

  @Test
  void theTextOfAKeyGetsAdviceAndAMistypedFileItsName() {
    String key = "-----BEGIN PRIVATE KEY-----\nhunter2hunter2hunter2\n-----END PRIVATE KEY-----";
    Map<String, String> variables = Map.of("BEACON_KEY", key, "BEACON_CERT", "/etc/brigde.pem");
    Outcome outcome = Outcome.of(variables, new byte[0], "bridge", "--check-config");
    assertHidden(outcome);
    assertThat(outcome.err())
        .containsPattern("BEACON_KEY .*in place of a file name")
        .contains("BEACON_CERT \"/etc/brigde.pem\": ");
  }

  @ParameterizedTest
  @CsvSource({
    "proxy=http://user:hunter2@host:3128, true",
    "invite=beacon1_hunter2, true",
    "proxy=http://host:3128, false",
    "invite=@/etc/beacon/invitation, false"
  })
  void warnsOfAConfigurationWithASecretThatEverybodyCanRead(String line, boolean warns)
      throws Exception {
    Path file = Files.writeString(folder.resolve("bridge.conf"), line);
    Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-r--r--"));
    Files.setPosixFilePermissions(folder, PosixFilePermissions.fromString("rwxr-xr-x"));
    List<String> warnings =
        OptionReader.load(BrokerOptions.ALL, Map.of(OptionSet.CONFIG, file.toString()), Map.of())
            .warnings();
    assertThat(warnings).hasSize(warns ? 1 : 0).noneMatch(text -> text.contains("hunter2"));
  }

  @Test
  void warnsOfAnInvitationThatEverybodyCanRead() throws Exception {
    BridgeFolder bridge = BridgeFolder.openOrCreate(folder, InstantSource.system());
    bridge.setRelay(Map.of("relay", "relay:443"));
    Path file = folder.resolve("invitation");
    Files.writeString(
        file, bridge.invite("broker", new TreeSet<>(), true, Duration.ofHours(1)).toText());
    String[] command = {
      "broker", "--check-config", "--invite=@" + file, "--listen=127.0.0.1:0", "--max-connections=1"
    };
    Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-r--r--"));
    Files.setPosixFilePermissions(folder, PosixFilePermissions.fromString("rwxr-x---"));
    assertThat(Outcome.of(command).err()).as("others cannot enter the directory").isEmpty();
    Files.setPosixFilePermissions(folder, PosixFilePermissions.fromString("rwxr-x--x"));
    assertThat(Outcome.of(command).err())
        .isEqualTo(
            "beacon: warning: every user of this host can read the invitation %s: run chmod o-rwx %1$s\n"
                .formatted(file));
    Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-------"));
    assertThat(Outcome.of(command).err()).isEmpty();
  }
}
