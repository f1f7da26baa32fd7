package org.beaconrelay.app.store;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.ConnectException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.channels.UnresolvedAddressException;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import org.beaconrelay.app.terminal.JsonText;
import org.beaconrelay.app.terminal.Quoted;
import org.jspecify.annotations.Nullable;

/// Sends requests to a secret store, without a proxy and without following redirects.
///
/// **Thread:** any; blocks for a limited time.
final class StoreHttp {

  private static final int MAX_ANSWER_BYTES = 2 << 20;

  private final URI address;
  private final @Nullable String namespace;
  private final Duration timeout;
  private final HttpClient client;

  StoreHttp(URI address, SSLContext tls, @Nullable String namespace, Duration timeout) {
    this.timeout = timeout;
    this.address = address;
    this.namespace = namespace;
    this.client =
        HttpClient.newBuilder()
            .version(HttpClient.Version.HTTP_1_1)
            .followRedirects(HttpClient.Redirect.NEVER)
            .proxy(HttpClient.Builder.NO_PROXY)
            .connectTimeout(timeout)
            .sslContext(tls)
            .build();
  }

  /// @param body null to read
  StoreAnswer send(String path, @Nullable Map<String, ?> body, String token) throws IOException {
    return exchange(request(path, body).header("X-Vault-Token", token), token);
  }

  StoreAnswer logIn(String mount, String role, String jwt) throws IOException {
    return exchange(
        request("auth/%s/login".formatted(mount), Map.of("role", role, "jwt", jwt)), jwt);
  }

  private HttpRequest.Builder request(String path, @Nullable Map<String, ?> body) {
    // An agent with `require_request_header` needs this header.
    HttpRequest.Builder request =
        HttpRequest.newBuilder(address.resolve("/v1/" + path)).header("X-Vault-Request", "true");
    if (namespace != null) {
      request.header("X-Vault-Namespace", namespace);
    }
    return body == null
        ? request
        : request.POST(HttpRequest.BodyPublishers.ofString(JsonText.compact(body)));
  }

  /// Waits itself, because the timeout of a request does not cover the body of its answer.
  private StoreAnswer exchange(HttpRequest.Builder request, String secret) throws IOException {
    CompletableFuture<HttpResponse<byte[]>> answer =
        client.sendAsync(
            request.build(),
            HttpResponse.BodyHandlers.limiting(
                HttpResponse.BodyHandlers.ofByteArray(), MAX_ANSWER_BYTES));
    try {
      HttpResponse<byte[]> response = answer.get(timeout.toMillis(), TimeUnit.MILLISECONDS);
      return new StoreAnswer(response.statusCode(), response.body(), secret);
    } catch (ExecutionException e) {
      String why = Quoted.plain(explain(e).replace(secret, "(hidden)"));
      throw rootOf(e) instanceof GeneralSecurityException
          ? new IOException(why, e)
          : new StoreOutageException(why, e);
    } catch (TimeoutException _) {
      throw new StoreOutageException(
          "the store does not answer within %d s".formatted(timeout.toSeconds()), null);
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException();
    } finally {
      answer.cancel(true);
    }
  }

  private static Throwable rootOf(Throwable failure) {
    Throwable root = failure;
    while (root.getCause() != null) {
      root = root.getCause();
    }
    return root;
  }

  private static String explain(ExecutionException failure) {
    Throwable root = rootOf(failure);
    String why = Objects.requireNonNullElse(root.getMessage(), "the connection was closed");
    return switch (failure.getCause()) {
      case SSLException _ ->
          "TLS to the store has failed: %s. Check --store-ca and --store-server-name"
              .formatted(why);
      case ConnectException _ ->
          root instanceof UnresolvedAddressException
              ? "the store's name is unknown"
              : "cannot connect to the store";
      case null, default -> "the request to the store has failed: " + why;
    };
  }
}
