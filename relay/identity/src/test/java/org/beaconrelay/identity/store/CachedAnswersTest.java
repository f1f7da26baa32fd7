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
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Requests to a server whose answers have the headers of a cache. CachingProxyIT has a real one.
final class CachedAnswersTest {
  private final List<Map<String, List<String>>> requestHeaders = new CopyOnWriteArrayList<>();
  private volatile Map<String, String> answerHeaders = Map.of();
  private HttpServer server;
  private StoreHttp http;

  @BeforeEach
  void start() throws IOException {
    InetAddress loopback = InetAddress.getLoopbackAddress();
    server = HttpServer.create(new InetSocketAddress(loopback, 0), 0, "/", this::answer);
    server.start();
    StoreNodes nodes = PatientHttp.plainNodes(server.getAddress().getPort(), Duration.ofMinutes(5));
    http = PatientHttp.of(nodes, null);
  }

  @AfterEach
  void stop() {
    http.disconnect();
    server.stop(0);
  }

  private void answer(HttpExchange exchange) throws IOException {
    exchange.getRequestBody().readAllBytes();
    requestHeaders.add(Map.copyOf(exchange.getRequestHeaders()));
    answerHeaders.forEach(exchange.getResponseHeaders()::add);
    exchange.sendResponseHeaders(200, 0);
    try (exchange) {
      exchange.getResponseBody().write("{\"standby\":false}".getBytes(UTF_8));
    }
  }

  @Test
  void noTwoLoginsOrRenewalsLookTheSame() throws IOException {
    for (int i = 0; i < 2; i++) {
      http.logIn("shop", "app", "eyJ.same");
      http.send("auth/token/renew-self", Map.of(), "token");
    }
    assertThat(requestHeaders).hasSize(4).doesNotHaveDuplicates();
  }

  @ParameterizedTest
  @CsvSource({
    "HIT, 0",
    "Hit from cloudfront, 0",
    "'MISS, HIT', 0",
    "TCP_HIT, 0",
    "MISS, 4",
    "MISS, 30",
    "MISS, -110"
  })
  void refusesEachAnswerFromACache(String mark, String age) {
    answerHeaders = Map.of("X-Cache", mark, "Age", age);
    List<ThrowingCallable> requests =
        List.of(
            () -> http.logIn("shop", "app", "eyJ.secret"),
            () -> http.readLatest("m/data/p/brokers", "token"),
            () -> http.send("m/data/p/pages/00", null, "token"),
            () -> http.send("m/data/p/brokers", Map.of("data", "x"), "token"),
            () -> http.send("auth/token/renew-self", Map.of(), "token"),
            () -> http.send("auth/token/lookup-self", null, "token"));
    for (ThrowingCallable request : requests) {
      assertThatThrownBy(request).hasMessageContainingAll("from a cache", "cache_static_secrets");
    }
  }

  @ParameterizedTest
  @CsvSource({
    "X-Cache, MISS",
    "X-Cache, MISS from hit.example",
    "X-Cache, MISS from white",
    "Age, 3",
    "Age, 0"
  })
  void acceptsAnAnswerThatAProxyHasPassedOn(String header, String value) throws IOException {
    answerHeaders = Map.of(header, value);
    assertThat(http.readLatest("m/data/p/brokers", "token").isLatest).isTrue();
  }
}
