package org.beaconrelay.app.endpoint;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.InstantSource;
import java.util.List;
import java.util.regex.Pattern;
import org.beaconrelay.app.commands.bridge.BridgeConfig;
import org.beaconrelay.app.commands.bridge.BridgeGrants;
import org.beaconrelay.app.commands.broker.BrokerConfig;
import org.beaconrelay.app.commands.broker.BrokerGrants;
import org.beaconrelay.app.options.BridgeOptions;
import org.beaconrelay.app.options.BrokerOptions;
import org.beaconrelay.app.options.Flags;
import org.beaconrelay.app.options.OptionReader;
import org.beaconrelay.app.options.OptionSet;
import org.beaconrelay.base.pki.CertificateAuthority;
import org.beaconrelay.base.pki.KeyedCertificate;
import org.beaconrelay.base.pki.Sha256;
import org.beaconrelay.base.pki.Validity;
import org.beaconrelay.endpoint.status.BridgeStatus;
import org.beaconrelay.machines.Grants;
import org.beaconrelay.protocol.Role;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Which changes of a configuration withdraw access.
final class EndpointGrantsTest {
  @TempDir private static Path folder;

  @BeforeAll
  static void makeCertificates() throws Exception {
    for (String name : List.of("CA1", "CA2")) {
      CertificateAuthority ca = CertificateAuthority.create(name, InstantSource.system());
      KeyedCertificate bridge = ca.issueBridge(Validity.LEAF);
      Files.writeString(folder.resolve(name), ca.own().certificatePem());
      Files.writeString(folder.resolve(name + ".pem"), bridge.certificatePem());
      Files.writeString(folder.resolve(name + ".key"), bridge.keyPem());
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          --service a=h:1,b=h:2 | --service b=h:2,a=h:1       | ''
          --service a=H:1       | --service a=h:1             | ''
          --service a=[::1]:1   | --service a=[0:0::1]:1      | ''
          --service unix:/a//b  | --service unix:/a/b         | ''
          --service unix:/a/B   | --service unix:/a/b         | --service
          --service h:1         | --service h:1,b=h:2         | ''
          --service a=h:1       | --service a=h:1 --pool 9 --max-connections 5 --relay other:1 | ''
          --service a=h:1,b=h:2 | --service a=h:1             | --service
          --service a=h:1       | --service a=other:1         | --service
          --service a=h:1,b=h:2 | --service a=h:2,b=h:1       | --service
          --service h:1         | --service h:1 --require-post-quantum on | --require-post-quantum
          --service h:1 --require-post-quantum on | --service h:1 | ''
          --service h:1 --caller-addresses 10.0.0.0/8 | --service h:1 --caller-addresses 10.0.0.0/16 | --caller-addresses
          """)
  void optionsOfABridge(String before, String after, String withdrawn) {
    assertWithdrawn(bridge(before + " CA1"), bridge(after + " CA1"), withdrawn);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          CA1           | CA1,CA2                    | ''
          CA1,CA2       | CA2                        | --ca
          CA1           | --identity /a              | --ca
          --identity /a | --identity /b/../a/        | ''
          --identity /a | --identity /b              | --identity
          --identity /a | --identity-store https://s | --identity
          --identity-store https://s | --identity-store https://S/ --store-path identity --store-token-file /t | ''
          --identity-store https://s | --identity-store https://s:443                   | ''
          --identity-store https://s | --identity-store https://s:8200                  | --identity-store
          --identity-store https://s | --identity-store https://t                       | --identity-store
          --identity-store https://s | --identity-store https://s --store-mount other     | --identity-store
          --identity-store https://s | --identity-store https://s --store-path other      | --identity-store
          --identity-store https://s | --identity-store https://s --store-namespace other | --identity-store
          """)
  void identitiesOfABridge(String before, String after, String withdrawn) {
    assertWithdrawn(bridge("--service h:1 " + before), bridge("--service h:1 " + after), withdrawn);
  }

  @Test
  void aLinkToADirectoryIsTheSameIdentity() throws IOException {
    Path link = Files.createSymbolicLink(folder.resolve("link"), folder);
    String options = "--service h:1 --identity ";
    assertWithdrawn(bridge(options + folder), bridge(options + link), "");
  }

  @Test
  void anotherCaAtTheSamePlace() {
    String options = "--service h:1 --identity /a";
    assertWithdrawn(bridge(options, "old"), bridge(options, "new"), "--identity");
    assertWithdrawn(broker("127.0.0.1:1", "old"), broker("127.0.0.1:1", "new"), "--invite");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          127.0.0.1:1                 | 127.0.0.1:1,127.0.0.1:2=db | ''
          127.0.0.1:1=db              | 0.0.0.0:1=db               | ''
          127.0.0.1:1                 | 127.0.0.1:1=vault          | ''
          127.0.0.1:1                 | 127.0.0.1:1=db             | --listen
          127.0.0.1:1=vault           | 127.0.0.1:1=db             | --listen
          0.0.0.0:1                   | 127.0.0.1:1                | --listen
          127.0.0.1:1,unix:/no/socket | 127.0.0.1:1                | --listen
          """)
  void listenersOfABroker(String before, String after, String withdrawn) {
    assertWithdrawn(broker(before, "ca"), broker(after, "ca"), withdrawn);
  }

  @ParameterizedTest
  @CsvSource({
    "rw-------, rw-rw----, ''",
    "rw-rw----, rw-rw-rw-, ''",
    "rwxrwxr-x, rw-rw----, ''",
    "rw-rw-rw-, rw-rw----, --socket-mode",
    "rw-rw----, rw-r-----, --socket-mode"
  })
  void usersOfAUnixSocket(String before, String after, String withdrawn) throws IOException {
    assertWithdrawn(brokerWithMode(before), brokerWithMode(after), withdrawn);
  }

  private static void assertWithdrawn(Grants before, Grants after, String options) {
    assertThat(String.join(" ", before.withdrawnBy(after))).isEqualTo(options);
  }

  private static Grants bridge(String options) {
    return bridge(options, "ca");
  }

  private static Grants bridge(String options, String keptCa) {
    String withFiles =
        Pattern.compile("CA\\S+").matcher(options).replaceAll(names -> filesOf(names.group()));
    OptionReader values = values(BridgeOptions.ALL, withFiles);
    List<String> cas =
        Endpoints.check(values, Role.BRIDGE).identities().stream()
            .map(own -> Sha256.of(own.bridgeCa()))
            .toList();
    return BridgeGrants.of(
        BridgeConfig.parse(values).access(), cas.isEmpty() ? List.of(keptCa) : cas);
  }

  private static String filesOf(String names) {
    String each = folder + "/$0";
    return "--ca %s --cert %s --key %s"
        .formatted(
            names.replaceAll("CA.", each),
            names.replaceAll("CA.", each + ".pem"),
            names.replaceAll("CA.", each + ".key"));
  }

  private static Grants brokerWithMode(String mode) throws IOException {
    Path file = Files.writeString(folder.resolve("socket"), "");
    Files.setPosixFilePermissions(file, PosixFilePermissions.fromString(mode));
    return broker("unix:" + file, "ca");
  }

  /// Its bridge has the default service `vault`.
  private static Grants broker(String listen, String bridgeCa) {
    OptionReader values = values(BrokerOptions.ALL, "--identity /a --listen " + listen);
    List<String> services = List.of("vault", "db");
    return BrokerGrants.of(
        BrokerConfig.parse(values).access(),
        requireNonNull(values.find(BrokerOptions.LISTEN)),
        bridgeCa,
        List.of(
            new BridgeStatus("", BridgeStatus.State.READY, services, "vault", List.of(), 1, 1)));
  }

  private static OptionReader values(OptionSet options, String flags) {
    return Flags.values(options, ("--relay relay:1 " + flags).split(" ", -1));
  }
}
