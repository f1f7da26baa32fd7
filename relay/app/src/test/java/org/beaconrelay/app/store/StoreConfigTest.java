package org.beaconrelay.app.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.beaconrelay.app.fixtures.Outcome;
import org.beaconrelay.app.options.BridgeOptions;
import org.beaconrelay.app.options.OptionReader;
import org.beaconrelay.app.options.StoreOptions;
import org.beaconrelay.base.pki.KeyedCertificate;
import org.beaconrelay.base.pki.SelfSigned;
import org.beaconrelay.identity.store.KvEngine;
import org.beaconrelay.testing.StablePorts;
import org.beaconrelay.testing.StandInStore;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class StoreConfigTest {
  private static final String TOKEN = "hvs.secret-token";

  @TempDir private Path folder;
  @AutoClose private final StandInStore server = new StandInStore(null);
  private final List<String> requests = server.tokens;

  @BeforeEach
  void start() throws IOException {
    server.start("127.0.0.1", StandInStore.Role.ACTIVE);
    server.refusesTokens = true;
    Files.writeString(folder.resolve("token"), TOKEN);
  }

  private Outcome ca(Map<String, String> environment, String... options) {

    requests.clear();
    return Outcome.of(
        environment,
        new byte[0],
        Stream.concat(Stream.of("ca"), Stream.of(options)).toArray(String[]::new));
  }

  @Test
  void showsNoTokenThatWasGivenInPlaceOfItsFile() {
    Outcome outcome =
        Outcome.of(
            "bridge",
            "--check-config",
            "--relay=a:1",
            "--service=a:1",
            "--identity-store=https://store.example",
            "--store-token-file=" + TOKEN);
    assertThat(outcome.out() + outcome.err())
        .contains("store-token-file=no-such-file")
        .doesNotContain(TOKEN);
  }

  @Test
  void aCommandTakesTheTokenOfTheShellIfItHasNoLogin() throws Exception {
    String store = "--identity-store=http://127.0.0.1:" + server.port;
    Map<String, String> shell = new HashMap<>(Map.of("HOME", folder.toString()));
    assertThat(ca(shell, store).err()).contains("VAULT_TOKEN");
    Files.writeString(folder.resolve(".vault-token"), "of-login");
    assertThat(ca(shell, store).err()).contains("~/.vault-token");
    assertThat(requests).containsOnly("of-login");
    shell.put("BAO_TOKEN_PATH", folder.resolve("elsewhere").toString());
    assertThat(ca(shell, store).err()).contains("BAO_TOKEN_PATH");
    assertThat(requests).isEmpty();
    Files.writeString(folder.resolve("elsewhere"), "of-path");
    ca(shell, store);
    assertThat(requests).containsOnly("of-path");
    shell.put("VAULT_TOKEN", "of-vault");
    shell.put("VAULT_CACERT", "not for http");
    ca(shell, store);
    assertThat(requests).containsOnly("of-vault");
    shell.put("BAO_TOKEN", "of-bao");
    assertThat(ca(shell, store).err()).contains("BAO_TOKEN").doesNotContain("of-bao");
    assertThat(requests).containsOnly("of-bao");
    shell.put("VAULT_NAMESPACE", "not valid");
    assertThat(ca(shell, store).err()).contains("VAULT_NAMESPACE");
    ca(shell, store, "--store-token-file=" + folder.resolve("token"));
    assertThat(requests).containsOnly(TOKEN);
  }

  @Test
  void theShellSelectsNoStoreAndLogsNoBridgeIn() {
    String address = "http://127.0.0.1:" + server.port;
    Map<String, String> shell = Map.of("VAULT_ADDR", address, "VAULT_TOKEN", TOKEN);
    assertThat(Outcome.of(shell, new byte[0], "store", "create").err())
        .contains("--identity-store \"$VAULT_ADDR\"");
    assertThat(ca(shell, "--identity=" + folder).err()).contains("has no bridge CA");
    String[] bridge = {"bridge", "--relay=a:1", "--service=a:1", "--identity-store=" + address};
    assertThat(Outcome.of(shell, new byte[0], bridge).err()).contains("needs a login");
    assertThat(requests).isEmpty();
  }

  @Test
  void warnsOfATokenThatEverybodyCanRead() throws Exception {
    Path token = folder.resolve("token");
    Files.setPosixFilePermissions(folder, PosixFilePermissions.fromString("rwxr-xr-x"));
    Files.setPosixFilePermissions(token, PosixFilePermissions.fromString("rw-r--r--"));
    String store = "--identity-store=http://127.0.0.1:" + server.port;
    assertThat(ca(Map.of(), store, "--store-token-file=" + token).err())
        .contains("can read the token");
    Files.copy(token, folder.resolve(".vault-token"), StandardCopyOption.COPY_ATTRIBUTES);
    assertThat(ca(Map.of("HOME", folder.toString()), store).err()).contains("can read the token");
    assertThat(
            Outcome.of(
                    "bridge",
                    "--check-config",
                    "--relay=a:1",
                    "--service=a:1",
                    store,
                    "--store-role=r",
                    "--store-jwt-file=" + token)
                .err())
        .contains("can read the JWT");
  }

  @ParameterizedTest
  @CsvSource({
    "http://store.example:8200,plain text",
    "http://127.0.0.1.example,plain text",
    "https://me:hunter2@store.example,password",
    "store.example:8200,https://HOST",
    "https://store.example/ui,without a path"
  })
  void refusesAddresses(String address, String why) {
    Outcome outcome =
        Outcome.of(
            "bridge",
            "--check-config",
            "--relay=a:1",
            "--service=a:1",
            "--store-token-file=t",
            "--identity-store=" + address);
    assertThat(outcome.exitCode()).isEqualTo(78);
    assertThat(outcome.err()).contains(why).doesNotContain("hunter2");
  }

  @Test
  void readsTheCaFileAgain() throws Exception {
    KeyedCertificate old = SelfSigned.make("old", List.of("store.test"), InstantSource.system());
    KeyedCertificate next = SelfSigned.make("next", List.of("store.test"), InstantSource.system());
    Path ca = Files.writeString(folder.resolve("ca"), old.certificatePem());
    try (StandInStore secure = new StandInStore(next.serverContext())) {
      secure.start("127.0.0.1", StandInStore.Role.ACTIVE);
      KvEngine engine = engineAt(secure, Map.of("VAULT_CACERT", ca.toString()));
      assertThatThrownBy(() -> engine.read("x")).hasMessageContaining("--store-ca");
      Files.writeString(ca, next.certificatePem());
      assertThat(engine.read("x")).isNull();
    }
  }

  @Test
  void saysThatAProxyIsNotUsed() {
    String store = "--identity-store=https://127.0.0.1:" + StablePorts.next();
    assertThat(
            ca(Map.of("VAULT_TOKEN", TOKEN, "HTTPS_PROXY", "http://me:hunter2@127.0.0.1:1"), store)
                .err())
        .contains("cannot connect to the store. HTTPS_PROXY is set")
        .doesNotContain("hunter2");
    assertThat(ca(Map.of("VAULT_TOKEN", TOKEN), store).err()).doesNotContain("proxy");
  }

  @Test
  void aWrongVariableForTheClientCertificateOnlyWarns() {
    String bridge =
        "bridge --check-config --relay=a:1 --service=a:1 --health-check=https://a --identity="
            + folder;
    Outcome byShell =
        Outcome.of(
            Map.of("VAULT_CLIENT_CERT", "gone", "VAULT_CLIENT_KEY", "hunter2"),
            new byte[0],
            bridge.split(" "));
    Outcome byOption =
        Outcome.of((bridge + " --store-client-cert=hunter2 --store-client-key=hunter2").split(" "));

    assertThat(byShell.exitCode()).isZero();
    assertThat(byShell.err()).contains("VAULT_CLIENT_CERT is not used").doesNotContain("hunter2");
    assertThat(byOption.exitCode()).isEqualTo(78);
    assertThat(byOption.err()).contains("--store-client-cert").doesNotContain("hunter2");
  }

  private static KvEngine engineAt(StandInStore secure, Map<String, String> variables) {
    Map<String, String> shell = new HashMap<>(variables);
    shell.putAll(Map.of("VAULT_TOKEN", TOKEN, "VAULT_TLS_SERVER_NAME", "store.test"));
    return Objects.requireNonNull(
        StoreClients.ofCommand(
            OptionReader.load(
                BridgeOptions.ALL,
                Map.of(StoreOptions.ADDRESS, "https://127.0.0.1:" + secure.port),
                shell)));
  }
}
