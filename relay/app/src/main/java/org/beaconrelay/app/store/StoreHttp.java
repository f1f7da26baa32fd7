package org.beaconrelay.app.store;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;
import org.beaconrelay.app.store.StoreConnection.Request;
import org.beaconrelay.app.terminal.JsonText;
import org.beaconrelay.endpoint.net.Waits;
import org.jspecify.annotations.Nullable;

/// Sends requests to a secret store, and repeats them while its rate limit refuses them.
///
/// **Thread:** confined to one at a time; blocks for a limited time.
final class StoreHttp {
  /// Short, so that a node that has become silent does not delay a revocation.
  private static final Duration READ_HEAD_START = Duration.ofMillis(500);

  /// A write or a login gets this part of the timeout, because it is slower and costs more.
  private static final int WRITE_HEAD_START_DIVISOR = 3;

  /// The pause is random, so that the attempts do not always miss the refill of the store's limit.
  private static final int MIN_PAUSE_MS = 50;

  private static final int MAX_PAUSE_MS = 250;

  private final StoreNodes nodes;
  private final @Nullable String namespace;

  StoreHttp(StoreNodes nodes, @Nullable String namespace) {
    this.nodes = nodes;
    this.namespace = namespace;
  }

  /// See [StoreNodes#another].
  StoreHttp another() {
    return new StoreHttp(nodes.another(), namespace);
  }

  /// @param body null to read
  StoreAnswer send(String path, @Nullable Map<String, ?> body, String token) throws IOException {
    return exchange(request(path, Map.of("X-Vault-Token", token), body, token));
  }

  StoreAnswer logIn(String mount, String role, String jwt) throws IOException {
    return exchange(
        request("auth/%s/login".formatted(mount), Map.of(), Map.of("role", role, "jwt", jwt), jwt));
  }

  private Request request(
      String path, Map<String, String> own, @Nullable Map<String, ?> body, String secret) {
    Map<String, String> headers = new HashMap<>(own);
    headers.put("X-Vault-Request", "true"); // for an agent with `require_request_header`
    if (namespace != null) {
      headers.put("X-Vault-Namespace", namespace);
    }
    return new Request(
        "/v1/" + path, headers, body == null ? null : JsonText.compact(body), secret);
  }

  private StoreAnswer exchange(Request request) throws IOException {
    long endNs = System.nanoTime() + nodes.timeout().toNanos();
    Duration headStart =
        request.body() == null
            ? READ_HEAD_START
            : nodes.timeout().dividedBy(WRITE_HEAD_START_DIVISOR);
    StoreAnswer answer = nodes.send(request, headStart);
    while (answer.status == StoreAnswer.TOO_MANY_REQUESTS && System.nanoTime() - endNs < 0) {
      int pauseMs = ThreadLocalRandom.current().nextInt(MIN_PAUSE_MS, MAX_PAUSE_MS);
      if (!Waits.sleep(Duration.ofMillis(pauseMs))) {
        throw new InterruptedIOException();
      }
      answer = nodes.send(request, headStart);
    }
    if (!answer.isExpected()) {
      nodes.disconnect();
    }
    return answer;
  }
}
