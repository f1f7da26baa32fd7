package org.beaconrelay.identity.store;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Requests to a store behind caches that set no header. CachingProxyIT has a real one.
final class CachedAnswersTest {
  private static final String ENTRY = "m/data/p/brokers";

  /// They take the requests in turn.
  private final List<Map<String, String>> caches = new CopyOnWriteArrayList<>();

  private final AtomicInteger turn = new AtomicInteger();
  private volatile boolean isQueryInKey;
  private volatile boolean namesParameters = true;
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
    URI uri = exchange.getRequestURI();
    String body = new String(exchange.getRequestBody().readAllBytes(), UTF_8);
    String parameters = body.isEmpty() ? uri.getQuery() : body.replace('"', ' ');
    String json = "{\"warnings\":[\"unknown: %s\"]}".formatted(namesParameters ? parameters : "");
    if (uri.getPath().equals("/v1/sys/health")) {
      json = "{\"standby\":false}";
    } else if (!caches.isEmpty()) {
      Map<String, String> cache = caches.get(turn.getAndIncrement() % caches.size());
      String key = isQueryInKey ? uri.toString() : uri.getPath();
      cache.putIfAbsent(key, json);
      json = cache.getOrDefault(key, json);
    }
    answerHeaders.forEach(exchange.getResponseHeaders()::add);
    exchange.sendResponseHeaders(200, 0);
    try (exchange) {
      exchange.getResponseBody().write(json.getBytes(UTF_8));
    }
  }

  /// Each request is the first one of a process.
  private List<ThrowingCallable> requests() {
    return List.of(
        () -> newProcess().logIn("shop", "app", "eyJ.secret"),
        () -> newProcess().readLatest(ENTRY, "token"),
        () -> newProcess().send("m/data/p/pages/00?version=3", null, "token"),
        () -> newProcess().send("auth/token/renew-self", Map.of(), "token"),
        () -> newProcess().send("auth/token/lookup-self", null, "token"));
  }

  private StoreHttp newProcess() {
    http.disconnect();
    http = http.another();
    return http;
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 3})
  void refusesTheFirstAnswerOfEachCacheThatOthersHaveFilled(int count) {
    for (int i = 0; i < count; i++) {
      caches.add(new ConcurrentHashMap<>());
    }
    for (ThrowingCallable request : requests()) {
      caches.forEach(_ -> assertThatCode(request).doesNotThrowAnyException());
      caches.forEach(
          _ ->
              assertThatThrownBy(request)
                  .hasMessageContainingAll("from a cache", "cache_static_secrets"));
    }
  }

  @Test
  void takesOnlyTheMissesOfACacheWithAShortLifetime() throws IOException {
    caches.add(new ConcurrentHashMap<>());
    for (int i = 0; i < 2; i++) {
      assertThat(http.readLatest(ENTRY, "token").isLatest).isTrue();
      assertThatThrownBy(() -> http.readLatest(ENTRY, "token")).hasMessageContaining("a cache");
      caches.getFirst().clear();
    }
  }

  @Test
  void passesACacheThatRespectsTheQuery() throws IOException {
    caches.add(new ConcurrentHashMap<>());
    isQueryInKey = true;
    for (int i = 0; i < 2; i++) {
      assertThat(http.readLatest(ENTRY, "token").isLatest).isTrue();
      requests().forEach(request -> assertThatCode(request).doesNotThrowAnyException());
    }
  }

  /// A proxy may have dropped the query, or another client may have filled the cache.
  @Test
  void anEntryWithoutANonceIsNotVouchedFor() throws IOException {
    namesParameters = false;
    StoreAnswer answer = http.readLatest(ENTRY, "token");
    assertThat(answer.status).isEqualTo(StoreAnswer.OK);
    assertThat(answer.isLatest).isFalse();
  }

  @ParameterizedTest
  @CsvSource({"X-Cache, HIT", "Age, 10", "Age, -110"})
  void acceptsAnAnswerThatAProxyHasPassedOn(String header, String value) throws IOException {
    answerHeaders = Map.of(header, value);
    assertThat(http.readLatest(ENTRY, "token").isLatest).isTrue();
  }
}
