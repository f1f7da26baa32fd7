package org.beaconrelay.app.store;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Map;
import org.beaconrelay.app.fixtures.BeaconProcess;
import org.beaconrelay.app.fixtures.JoinSite;
import org.beaconrelay.app.fixtures.Jwts;
import org.beaconrelay.app.fixtures.Outcome;
import org.beaconrelay.testing.Needs;
import org.beaconrelay.testing.StablePorts;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// A CI job by the commands of the manual, with a real Vault. The test issues the job's tokens.
@Needs({"vault", "curl", "jq"})
@Timeout(300)
final class JobJoinIT {
  private static final String REPOSITORY = "123456789";

  @TempDir private Path folder;
  private Jwts keys;
  private HttpServer issuer;
  private JoinSite site;

  @BeforeEach
  void start() throws Exception {
    keys = new Jwts();
    InetSocketAddress anyPort = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
    issuer = HttpServer.create(anyPort, 0, "/", this::answer);
    issuer.start();
    site = new JoinSite(folder);
  }

  @AfterEach
  void stop() throws IOException {
    issuer.stop(0);
    site.close();
  }

  private String url() {
    return "http://127.0.0.1:" + issuer.getAddress().getPort();
  }

  private String token(String repositoryId, String audience) {
    long nowS = Instant.now().getEpochSecond();
    return keys.sign(
        """
        {"iss": "%s", "aud": "%s", "iat": %d, "exp": %d, "repository_id": "%s", "run_id": "4711",
         "repository": "shop/checkout"}
        """
            .formatted(url(), audience, nowS, nowS + 300, repositoryId));
  }

  private void answer(HttpExchange exchange) throws IOException {
    String json =
        switch (exchange.getRequestURI().getPath()) {
          case "/token" ->
              "{\"value\": \"%s\"}"
                  .formatted(
                      token(REPOSITORY, exchange.getRequestURI().getQuery().split("=", -1)[1]));
          case "/keys" -> keys.jwks();
          default -> "{\"issuer\": \"%s\", \"jwks_uri\": \"%1$s/keys\"}".formatted(url());
        };
    exchange.sendResponseHeaders(200, 0);
    try (exchange) {
      exchange.getResponseBody().write(json.getBytes(UTF_8));
    }
  }

  @Test
  void aJobJoinsAndReadsASecret() throws Exception {
    BeaconProcess bridge = site.startBridge("24h");
    String said =
        site.shell(
            JoinSite.manual("invite ci")
                    .replace("https://token.actions.githubusercontent.com", url())
                + "bao write auth/github/role/deploy role_type=jwt user_claim=repository_id"
                + " bound_audiences=openbao token_policies=read-demo");
    assertThat(said).contains("a token for the audience " + site.audience);

    String job =
        """
        unset BAO_TOKEN
        export BEACON_INVITE=$(cat invitation) AUDIENCE=%s
        export ACTIONS_ID_TOKEN_REQUEST_URL='%s/token?version' ACTIONS_ID_TOKEN_REQUEST_TOKEN=job
        """
                .formatted(site.audience, url())
            + JoinSite.manual("--token-file")
                .replace(":8200", ":" + StablePorts.next())
                .replace("bao.example.com", "localhost");
    assertThat(site.shell(job) + site.text("broker.out"))
        .contains(JoinSite.SECRET)
        .doesNotContain("eyJ", "beaconjoin1_", "warning");
    Map<String, String> certified = site.awaitAccess("event", "certified");
    assertThat(certified)
        .containsEntry("login.repository", "shop/checkout")
        .containsEntry("login.run", "4711");
    assertThat(site.awaitAccess("event", "opened").get("certificate"))
        .isEqualTo(certified.get("issued"));
    assertThat(site.succeed("brokers")).contains("(login github/broker)");

    assertCheckFails(token("42", site.audience), "has not passed the login");
    bridge.awaitErr("repository_id");
    assertThat(site.awaitAccess("reason", "no_login").get("detail")).contains("repository_id");
    assertCheckFails(token(REPOSITORY, "openbao"), "not for this bridge");
    Outcome withoutToken =
        Outcome.of(
            "broker",
            "--listen=127.0.0.1:0",
            "--invite=@" + folder.resolve("invitation"),
            "--check-config");
    assertThat(withoutToken.err()).contains("add --token-file").doesNotContain("beaconjoin1_");
    Files.writeString(folder.resolve("invitation"), site.succeed("invite", "other", "--reusable"));
    assertCheckFails(token(REPOSITORY, site.audience), "has no effect");
  }

  private void assertCheckFails(String token, String problem) throws IOException {
    Path file = Files.writeString(folder.resolve("token"), token);
    Outcome outcome =
        Outcome.of("check", "--invite=@" + folder.resolve("invitation"), "--token-file=" + file);
    assertThat(outcome.exitCode()).isNotZero();
    assertThat(outcome.out() + outcome.err())
        .containsIgnoringWhitespaces(problem)
        .doesNotContain("eyJ");
  }
}
