package org.beaconrelay.identity.store;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import org.beaconrelay.identity.invitation.Login;
import org.beaconrelay.testing.Patience;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Logins at a server that hangs at the mount `slow`, and answers 429 at the mount `limited`.
final class BrokerLoginsTest {
  private static final Duration PATIENCE = Duration.ofSeconds(30);
  private static final String ISSUED = "hvs.issued";
  private static final String LOOKUP = "/v1/auth/token/lookup-self " + ISSUED;
  private static final String REVOCATION = "/v1/auth/token/revoke-self " + ISSUED;
  private static final Map<String, String> POD = Map.of("pod", "one");

  private final List<String> requests = new CopyOnWriteArrayList<>();
  private final Set<Integer> clientPorts = ConcurrentHashMap.newKeySet();
  private final List<String> warnings = new CopyOnWriteArrayList<>();
  private final CompletableFuture<Boolean> troubleEnds = new CompletableFuture<>();
  private volatile String auth = "'token_type':'batch','token_policies':[],'lease_duration':1";
  private volatile String issued = ISSUED;
  private volatile String accessor = "of-login";
  private volatile String lookup = "{'data':{'accessor':'of-login'}}";
  private volatile int lookupStatus = 200;
  private volatile int revocationStatus = 204;
  private volatile boolean revocationHangs;
  private HttpServer server;
  private BrokerLogins logins;

  @BeforeEach
  void start() throws IOException {
    InetAddress loopback = InetAddress.getLoopbackAddress();
    server = HttpServer.create(new InetSocketAddress(loopback, 0), 256, "/", this::answer);
    server.setExecutor(Thread::startVirtualThread);
    server.start();
    StoreNodes nodes = PatientHttp.plainNodes(server.getAddress().getPort(), Duration.ofMinutes(5));
    logins = new BrokerLogins(PatientHttp.of(nodes, null)::another, warnings::add);
  }

  @AfterEach
  void stop() {
    troubleEnds.complete(true);
    server.stop(0);
    assertThat(warnings).noneMatch(line -> line.contains(ISSUED) || line.contains("eyJ"));
  }

  private void answer(HttpExchange exchange) throws IOException {
    exchange.getRequestBody().readAllBytes();
    String path = exchange.getRequestURI().getPath();
    boolean isLogin = path.endsWith("/login");
    boolean isLookup = path.endsWith("/lookup-self");
    clientPorts.add(exchange.getRemoteAddress().getPort());
    requests.add(
        isLogin ? path : path + " " + exchange.getRequestHeaders().getFirst("X-Vault-Token"));
    if (path.contains("/slow/") || (!isLogin && !isLookup && revocationHangs)) {
      troubleEnds.join();
    }
    int loginStatus = path.contains("/limited/") && !troubleEnds.isDone() ? 429 : 200;
    int status = isLogin ? loginStatus : isLookup ? lookupStatus : revocationStatus;
    String login =
        "{'auth':{'client_token':'%s','accessor':'%s','metadata':{'pod':'one'},%s}}"
            .formatted(issued, accessor, auth);
    String json =
        status == 200 ? (isLookup ? lookup : login) : "{'errors':['no %s']}".formatted(ISSUED);
    try (exchange) {
      exchange.sendResponseHeaders(status, status == 204 ? -1 : 0);
      if (status != 204) {
        exchange.getResponseBody().write(json.replace('\'', '"').getBytes(UTF_8));
      }
    }
  }

  private Map<String, String> logIn(String mount) throws IOException {
    return logins.logIn(new Login(mount, "broker"), "eyJ.secret");
  }

  private List<Future<?>> logInAtOnce(String mount, int count) {
    List<Future<?>> results = new ArrayList<>();
    while (results.size() < count) {
      FutureTask<?> result = new FutureTask<>(() -> logIn(mount));
      Thread.ofVirtual().start(result);
      results.add(result);
    }
    return results;
  }

  @ParameterizedTest
  @ValueSource(strings = {"slow", "limited"})
  void aMountInTroubleHoldsUpNoOther(String mount) throws Exception {
    List<Future<?>> held = logInAtOnce(mount, BrokerLogins.CONNECTIONS);
    Patience.until(PATIENCE, "all have begun", () -> clientPorts.size() >= held.size());
    assertThat(logIn("shop")).isEqualTo(POD);
    assertThat(held).noneMatch(Future::isDone);
    troubleEnds.complete(true);
    for (Future<?> result : held) {
      assertThat(result.get()).isEqualTo(POD);
    }
  }

  @Test
  void theRoleOfTheManualCostsOneRequestAndNoWarning() throws Exception {
    logIn("shop");
    logIn("shop");
    assertThat(requests).containsExactly("/v1/auth/shop/login", "/v1/auth/shop/login");
    assertThat(clientPorts).hasSize(1);
    assertThat(warnings).isEmpty();
  }

  @Test
  void revokesEachServiceTokenOnTheSameConnectionAndWarnsOnceForEachRole() throws Exception {
    auth = "'token_type':'service','token_policies':['app','default'],'lease_duration':2764800";
    assertThat(List.of(logIn("shop"), logIn("shop"), logIn("ci"))).containsOnly(POD);
    Patience.until(PATIENCE, "all are revoked", () -> requests.size() == 9);
    assertThat(requests).filteredOn(REVOCATION::equals).hasSize(3);
    assertThat(clientPorts).hasSizeLessThanOrEqualTo(3);
    assertThat(warnings)
        .satisfiesExactly(
            first -> assertThat(first).contains("shop/broker", "policies", "token_type=batch"),
            second -> assertThat(second).contains("ci/broker"));
  }

  /// Vault Proxy hides the accessor of the token that it forces. Other proxies show it.
  @ParameterizedTest
  @CsvSource(
      quoteCharacter = '"',
      textBlock =
          """
          of-login, 200, {'data':{'ttl':60}},              proxy
          of-login, 200, {'data':{'accessor':'of-proxy'}}, proxy
          "",       200, {'data':{'ttl':60}},              proxy
          of-login, 200, <html>,                           proxy
          of-login, 403, "",                               answers 403
          """)
  void onlyWarnsUnlessTheStoreSeesTheTokenOfTheLogin(
      String accessor, int lookupStatus, String lookup, String reason) throws Exception {
    auth = "'token_type':'service'";
    this.accessor = accessor;
    this.lookupStatus = lookupStatus;
    this.lookup = lookup;
    assertThat(logIn("shop")).isEqualTo(POD);
    Patience.until(
        PATIENCE, "it has decided", () -> warnings.size() == 2 || requests.contains(REVOCATION));
    assertThat(requests).containsExactly("/v1/auth/shop/login", LOOKUP);
    assertThat(warnings.getLast()).contains("cannot revoke", reason, "token_type=batch");
  }

  @Test
  void theLookupEndsATokenWithOneUse() throws Exception {
    auth = "'token_type':'service','num_uses':1";
    revocationStatus = 403;
    logIn("shop");
    Patience.until(PATIENCE, "it has used the token", () -> requests.size() > 1);
    assertThat(requests).containsExactly("/v1/auth/shop/login", LOOKUP);
    assertThat(warnings).noneMatch(line -> line.contains("cannot revoke"));
  }

  @Test
  void warnsOfABatchTokenWithRights() throws Exception {
    auth = "'token_type':'batch','token_policies':['app']";
    logIn("shop");
    assertThat(requests).hasSize(1);
    assertThat(warnings).singleElement().asString().contains("policies", "cannot be revoked");
  }

  @ParameterizedTest
  @ValueSource(ints = {403, 503})
  void aFailedRevocationIsReportedOnceAndFailsNoJoin(int status) throws Exception {
    auth = "'token_type':'service'";
    revocationStatus = status;
    assertThat(List.of(logIn("shop"), logIn("shop"))).containsOnly(POD);
    Patience.until(PATIENCE, "it warns", () -> warnings.size() >= 2);
    assertThat(warnings)
        .satisfiesExactly(
            role -> assertThat(role).contains("lease").doesNotContain("has policies"),
            failure -> assertThat(failure).contains("cannot revoke", "answers " + status));
  }

  @Test
  void aRevocationThatHangsFailsNoJoin() throws Exception {
    auth = "'token_type':'service'";
    revocationHangs = true;
    assertThat(logInAtOnce("shop", 1).getFirst()).succeedsWithin(PATIENCE);
  }

  @Test
  void aTokenThatFitsIntoNoHeaderIsNotSent() throws Exception {
    auth = "'token_type':'service'";
    issued = ISSUED + "\\n";
    assertThat(logIn("shop")).isEqualTo(POD);
    Patience.until(PATIENCE, "it warns", () -> warnings.size() == 2);
    assertThat(requests).hasSize(1);
  }

  @Test
  void aLoginThatHangsIsNotBlamedOnTheStore() {
    StoreNodes nodes = PatientHttp.plainNodes(server.getAddress().getPort(), Duration.ofSeconds(1));
    assertThatThrownBy(() -> PatientHttp.of(nodes, null).logIn("slow", "broker", "eyJ.secret"))
        .hasMessageContainingAll("the login at auth/slow", "although the store does");
    revocationHangs = true; // like every other request
    assertThatThrownBy(() -> new StoreHttp(nodes, null).logIn("slow", "broker", "eyJ.secret"))
        .hasMessage("the store does not answer within 1 s");
  }
}
