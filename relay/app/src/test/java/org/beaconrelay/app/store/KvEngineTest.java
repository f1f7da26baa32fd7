package org.beaconrelay.app.store;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLContext;
import org.beaconrelay.app.Outcome;
import org.beaconrelay.endpoint.enrol.VersionedEntries;
import org.beaconrelay.endpoint.pki.KeyedCertificate;
import org.beaconrelay.endpoint.pki.SelfSigned;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// The client against a server that answers what a test says. IdentityStoreIT has a real Vault.
final class KvEngineTest {
  private static final String TOKEN = "hvs.secret-token";
  private static final String ENTRY =
      "{'data':{'data':{'a':'b'},'metadata':{'version':3,'deletion_time':''}}}";
  private static final InetSocketAddress ANY_PORT =
      new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);

  @TempDir private Path folder;
  private HttpServer server;
  private final List<String> requests = new CopyOnWriteArrayList<>();
  private volatile int status = 200;
  private volatile String body = ENTRY;
  private long nowNs;

  @BeforeEach
  void start() throws IOException {
    server = HttpServer.create(ANY_PORT, 0, "/", this::answer);
    server.start();
    Files.writeString(folder.resolve("token"), TOKEN);
  }

  @AfterEach
  void stop() {
    server.stop(0);
  }

  private void answer(HttpExchange exchange) throws IOException {
    boolean isLogin = exchange.getRequestURI().getPath().endsWith("/login");
    requests.add(isLogin ? "login" : exchange.getRequestHeaders().getFirst("X-Vault-Token"));
    String json = isLogin ? "{'auth':{'client_token':'issued','lease_duration':30}}" : body;
    exchange.getResponseHeaders().add("Location", "/elsewhere");
    exchange.sendResponseHeaders(isLogin ? 200 : status, 0);
    try (exchange) {
      exchange.getResponseBody().write(json.replace('\'', '"').getBytes(UTF_8));
    }
  }

  private KvEngine engine(String scheme, SSLContext tls, StoreLogin.Method method) {
    URI address = URI.create("%s://localhost:%d".formatted(scheme, server.getAddress().getPort()));
    return new KvEngine(
        new StoreLogin(
            new StoreHttp(address, tls, null, StoreConfig.COMMAND_TIMEOUT), method, () -> nowNs),
        "m",
        "p");
  }

  private KvEngine withToken() throws Exception {
    return engine(
        "http", SSLContext.getDefault(), new StoreLogin.TokenFile(folder.resolve("token")));
  }

  @ParameterizedTest
  @ValueSource(strings = {"UTF-8", "UTF-16LE"})
  void readsATokenAsEditorsSaveIt(String charset) throws Exception {
    Files.writeString(
        folder.resolve("token"), "\uFEFF" + TOKEN + " \r\n", Charset.forName(charset));
    assertThat(withToken().read("x")).isEqualTo(new VersionedEntries.Entry(Map.of("a", "b"), 3));
    assertThat(requests).containsExactly(TOKEN);
  }

  @Test
  void showsNoToken() throws Exception {
    status = 500;
    body = "{'errors':['bad %s \\u001b[2J']}".formatted(TOKEN);
    assertThatThrownBy(() -> withToken().read("x"))
        .hasMessageContaining("500")
        .hasMessageNotContainingAny(TOKEN, "\033");
    Files.writeString(folder.resolve("token"), "token " + TOKEN);
    assertThatThrownBy(() -> withToken().read("x"))
        .hasMessageContaining("one token")
        .hasMessageNotContaining(TOKEN);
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
  void keepsAValidTokenIfALoginFails() throws Exception {
    KvEngine engine =
        engine(
            "http",
            SSLContext.getDefault(),
            new StoreLogin.JwtRole("jwt", "bridge", folder.resolve("token")));
    engine.read("x");
    Files.delete(folder.resolve("token"));
    nowNs = TimeUnit.SECONDS.toNanos(29);
    assertThat(engine.read("x")).isNotNull();
    nowNs = TimeUnit.SECONDS.toNanos(30);
    assertThatThrownBy(() -> engine.read("x")).hasMessageContaining("--store-jwt-file");
  }

  @ParameterizedTest
  @CsvSource({"503,true", "429,true", "403,false", "307,false"})
  void tellsAnOutageFromARefusal(int answer, boolean isOutage) {
    status = answer;
    assertThatThrownBy(() -> withToken().read("x"))
        .matches(e -> (e instanceof StoreOutageException) == isOutage);
  }

  @Test
  void followsNoRedirect() {
    status = 307;
    assertThatThrownBy(() -> withToken().read("x")).hasMessageContaining("active node");
    assertThat(requests).hasSize(1);
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "<html>", "{'data':", "[1]", "{'data':{'metadata':{'version':'x'}}}"})
  void takesNoOtherAnswerForAnEntry(String answer) {
    body = answer;
    assertThatThrownBy(() -> withToken().read("x")).hasMessageContaining("not one of OpenBao");
  }

  @Test
  void limitsTheSizeOfAnAnswer() {
    body = ENTRY + " ".repeat(3 << 20);
    assertThatThrownBy(() -> withToken().read("x")).isInstanceOf(IOException.class);
  }

  @Test
  void logsInAtTwoThirdsOfTheLeaseAndOnceAfterARefusal() throws Exception {
    KvEngine engine =
        engine(
            "http",
            SSLContext.getDefault(),
            new StoreLogin.JwtRole("jwt", "bridge", folder.resolve("token")));
    for (int second : new int[] {0, 19, 20}) {
      nowNs = TimeUnit.SECONDS.toNanos(second);
      engine.read("x");
    }
    assertThat(requests).containsExactly("login", "issued", "issued", "login", "issued");
    requests.clear();
    status = 403;
    for (int i = 0; i < 2; i++) {
      assertThatThrownBy(() -> engine.read("x")).hasMessageContaining("policy");
    }
    assertThat(requests).containsExactly("issued", "login", "issued", "issued");
  }

  @Test
  void verifiesTheCertificateAndItsName() throws Exception {
    KeyedCertificate own =
        SelfSigned.make("store", List.of("store.example"), InstantSource.system());
    KeyedCertificate other =
        SelfSigned.make("other", List.of("store.example"), InstantSource.system());
    server.stop(0);
    HttpsServer secure = HttpsServer.create(ANY_PORT, 0, "/", this::answer);
    secure.setHttpsConfigurator(new HttpsConfigurator(own.serverContext()));
    server = secure;
    server.start();
    StoreLogin.Method token = new StoreLogin.TokenFile(folder.resolve("token"));
    for (SSLContext wrong :
        List.of(
            StoreTls.context(own.chain(), null),
            StoreTls.context(own.chain(), "wrong.example"),
            StoreTls.context(other.chain(), "store.example"))) {
      assertThatThrownBy(() -> engine("https", wrong, token).read("x"))
          .hasMessageContaining("--store-ca")
          .isNotInstanceOf(StoreOutageException.class);
    }
    assertThat(requests).isEmpty();
    assertThat(engine("https", StoreTls.context(own.chain(), "store.example"), token).read("x"))
        .isNotNull();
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
}
