package org.beaconrelay.app.store;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;
import org.beaconrelay.app.fixtures.BeaconProcess;
import org.beaconrelay.app.fixtures.CountingService;
import org.beaconrelay.app.fixtures.InvitationFile;
import org.beaconrelay.app.fixtures.JoinSite;
import org.beaconrelay.app.fixtures.Jwts;
import org.beaconrelay.app.fixtures.Outcome;
import org.beaconrelay.testing.Needs;
import org.beaconrelay.testing.Patience;
import org.beaconrelay.testing.StablePorts;
import org.beaconrelay.testing.Tools;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A real Vault Proxy or Vault Agent with a cache, between Beacon and a real Vault.
@Needs("vault")
@Tag("system")
final class CachingProxyIT {
  @TempDir private Path folder;
  private final String address = "127.0.0.1:" + StablePorts.next();
  private JoinSite site;
  private @Nullable Process proxy;

  @BeforeEach
  void start() throws Exception {
    site = new JoinSite(folder);
  }

  @AfterEach
  void stop() throws Exception {
    if (proxy != null) {
      proxy.destroyForcibly().waitFor();
    }
    site.close();
  }

  /// It forces its own token, so the bridge cannot evict a login by revoking the token of that.
  private void startProxy(String program, String cache) throws IOException {
    Files.writeString(
        folder.resolve("proxy.hcl"),
        """
        vault { address = "https://127.0.0.1:%d", ca_cert = "vault-ca.pem" }
        auto_auth {
          method "token_file" { config = { token_file_path = "store-token" } }
          sink "file" { config = { path = "sink" } }
        }
        api_proxy { use_auto_auth_token = "force" }
        cache { %s }
        listener "tcp" { address = "%s", tls_disable = true }
        """
            .formatted(site.storePort, cache, address));
    proxy =
        new ProcessBuilder(Tools.find("vault"), program, "-config=proxy.hcl")
            .directory(folder.toFile())
            .redirectErrorStream(true)
            .redirectOutput(folder.resolve("proxy.log").toFile())
            .start();
    Patience.until(JoinSite.PATIENCE, "it has a token", () -> Files.exists(folder.resolve("sink")));
  }

  private List<String> throughProxy(String... arguments) {
    return Stream.concat(
            Stream.of(arguments),
            Stream.of(
                "--identity-store=http://" + address,
                "--store-token-file=" + folder.resolve("sink")))
        .toList();
  }

  private BeaconProcess startBridge() throws IOException {
    BeaconProcess bridge =
        site.start(
            throughProxy(
                "bridge",
                "--relay=127.0.0.1:" + site.relay.address().getPort(),
                "--relay-pin=" + site.relay.readyLine().certificateSha256(),
                "--service=" + site.service.address()));
    bridge.awaitReady();
    return bridge;
  }

  /// The role has the store's defaults, whose tokens a proxy caches.
  private void createRoleAndToken() throws Exception {
    Jwts keys = new Jwts();
    Files.writeString(folder.resolve("issuer.pem"), keys.publicPem());
    site.shell(
        """
        bao auth enable -path=shop jwt
        bao write auth/shop/config jwt_validation_pubkeys=@issuer.pem
        bao write auth/shop/role/app role_type=jwt user_claim=sub bound_audiences=%s
        """
            .formatted(site.audience));
    long nowS = Instant.now().getEpochSecond();
    Files.writeString(
        folder.resolve("token"),
        keys.sign(
            "{\"sub\": \"pod\", \"aud\": \"%s\", \"iat\": %d, \"exp\": %d}"
                .formatted(site.audience, nowS, nowS + 3_600)));
  }

  @ParameterizedTest
  @ValueSource(strings = {"proxy", "agent"})
  void theStoreAnswersEachLoginAndEachRead(String program) throws Exception {
    createRoleAndToken();
    startProxy(program, "");
    startBridge();
    String invitation =
        "--invite="
            + InvitationFile.of(folder, site.succeed("invite", "shop", "--login=shop/app").strip());
    String token = "--token-file=" + folder.resolve("token");
    BeaconProcess broker = site.start(List.of("broker", invitation, token, "--listen=127.0.0.1:0"));
    try (Socket caller = CountingService.connect(broker.awaitReady().address())) {
      assertThat(CountingService.answers(caller, 1)).isTrue();
      Outcome again = Outcome.of("check", invitation, token);
      assertThat(again.exitCode()).as(again.out()).isZero();

      site.shell("bao delete auth/shop/role/app");
      assertThat(Outcome.of("check", invitation, token).out())
          .containsIgnoringWhitespaces("has not passed the login");

      site.succeed("revoke", "shop", "--wait=1m");
      assertThat(CountingService.answers(caller, 1)).isFalse();
    }
  }

  @Test
  void aCachedEntryIsRefused() throws Exception {
    startProxy("proxy", "cache_static_secrets = true");
    String[] brokers = throughProxy("brokers").toArray(String[]::new);
    Outcome.of(brokers); // fills the cache

    Outcome outcome = Outcome.of(brokers);

    assertThat(outcome.exitCode()).isNotZero();
    assertThat(outcome.err()).contains("comes from a cache", "cache_static_secrets");
  }
}
