package org.beaconrelay.app.endpoint;

import static java.nio.file.StandardOpenOption.APPEND;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.beaconrelay.app.fixtures.OpenSsl;
import org.beaconrelay.app.options.BridgeOptions;
import org.beaconrelay.app.options.CertificateFiles;
import org.beaconrelay.app.options.EndpointOptions;
import org.beaconrelay.app.options.Flags;
import org.beaconrelay.app.options.Option;
import org.beaconrelay.app.options.OptionReader;
import org.beaconrelay.app.options.StoreOptions;
import org.beaconrelay.app.store.ClientCertificateConfig;
import org.beaconrelay.app.store.StoreConfig;
import org.beaconrelay.app.supervisor.FileWatch;
import org.beaconrelay.base.pki.CertificateAuthority;
import org.beaconrelay.base.pki.KeyedCertificate;
import org.beaconrelay.base.pki.SelfSigned;
import org.beaconrelay.identity.store.ClientCertificate;
import org.beaconrelay.protocol.Role;
import org.beaconrelay.testing.Needs;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

final class OtherFilesTest {
  @TempDir private Path folder;
  private final List<String> warnings = new ArrayList<>();
  private String ca;
  private Path file;

  @BeforeEach
  void writeCa() throws Exception {
    ca = CertificateAuthority.create("CA", InstantSource.system()).own().certificatePem();
    file = Files.writeString(folder.resolve("ca.pem"), ca);
  }

  @ParameterizedTest
  @EnumSource
  @Needs("openssl")
  void namesAnAddedCaThatJavaCannotReadOnce(SkippedCas.Kind kind) throws Exception {
    OpenSsl.run(folder, "ecparam -name prime256v1 -param_enc explicit -genkey -noout -out new.key");
    OpenSsl.run(folder, "req -x509 -new -key new.key -subj /CN=New -out new.pem");
    FileWatch watch = SkippedCas.watch(file, kind, List.of(), warnings::add);
    Files.writeString(file, ca, APPEND);
    watch.read();
    assertThat(warnings).isEmpty();

    Files.writeString(file, Files.readString(folder.resolve("new.pem")), APPEND);
    watch.read();
    watch.read();
    assertThat(warnings).singleElement().asString().contains("a CA is skipped", "CN=New");
  }

  @Test
  void watchesTheFileOfEachOptionAndRepeatsNoWarningOfTheStart() throws Exception {
    for (Option<Path> option : List.of(EndpointOptions.RELAY_CA, StoreOptions.CA)) {
      warnings.clear();
      Files.writeString(file, "# " + ca + ca);
      String flags =
          "--relay r:1 --identity-store https://s --store-token-file /t %s %s"
              .formatted(option.flag(), file);
      OptionReader in = Flags.values(BridgeOptions.ALL, flags.split(" ", -1));
      assertThat(CertificateFiles.authorities(in, option, file)).hasSize(1);
      List<FileWatch> watches =
          OtherFiles.watches(
              Endpoints.check(in, Role.BRIDGE),
              StoreConfig.ofBridge(in),
              List.of(),
              in.warnings(),
              warnings::add);
      watches.forEach(FileWatch::read);
      assertThat(warnings).isEmpty();

      Files.writeString(file, "# " + ca, APPEND);
      watches.forEach(FileWatch::read);
      assertThat(warnings).singleElement().asString().contains("a CA is skipped");
    }
  }

  @Test
  void saysIfTheStoreHasNoCaLeft() throws Exception {
    Files.writeString(file, "# " + ca);
    SkippedCas.watch(file, SkippedCas.Kind.STORE_CA, List.of(), warnings::add).read();
    assertThat(warnings).singleElement().asString().endsWith("line 1 is commented out");
  }

  @Test
  void knowsTheFilesThatAreReadForEachUse(@TempDir Path keys) throws Exception {
    KeyedCertificate own = SelfSigned.make("client", List.of(), InstantSource.system());
    Path chain = Files.writeString(keys.resolve("client.pem"), own.certificatePem());
    Path key = Files.writeString(keys.resolve("client.key"), own.keyPem());
    OptionReader bridge =
        Flags.values(
            BridgeOptions.ALL,
            "--identity-store https://store --store-token-file /a --store-jwt-file /b --store-client-cert %s --store-client-key %s"
                .formatted(chain, key)
                .split(" ", -1));
    assertThat(readForEachUse(bridge)).containsExactly(Path.of("/a"), Path.of("/b"), chain, key);
    Map<String, String> shell =
        Map.of("VAULT_CLIENT_CERT", chain.toString(), "BAO_CLIENT_KEY", key.toString());
    assertThat(
            readForEachUse(
                OptionReader.load(
                    BridgeOptions.ALL, Map.of(StoreOptions.ADDRESS, "https://store"), shell)))
        .containsExactly(chain, key);
    assertThat(readForEachUse(OptionReader.load(BridgeOptions.ALL, Map.of(), shell))).isEmpty();
  }

  private static List<Path> readForEachUse(OptionReader bridge) {
    StoreConfig store = StoreConfig.ofBridge(bridge);
    ClientCertificate own =
        ClientCertificateConfig.parse(bridge, store != null).load(store != null, bridge);
    return OtherFiles.readForEachUse(store, own.files());
  }
}
