package org.beaconrelay.identity.store;

import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.URI;
import java.net.URISyntaxException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.security.GeneralSecurityException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLParameters;
import org.beaconrelay.client.RelayLink;
import org.beaconrelay.endpoint.net.Urls;
import org.beaconrelay.endpoint.text.Quoted;
import org.beaconrelay.endpoint.tls.ServerTrust;
import org.beaconrelay.identity.list.StoreOutageException;
import org.jspecify.annotations.Nullable;

/// A connection to one address of a secret store. It uses no proxy, and follows no redirect.
///
/// The JDK's HTTP client dials only the first address of a name, and cannot drop a connection from
/// its pool. So each connection has a client of its own, which dials an address.
///
/// **Thread:** confined to one at a time. **Owns:** the client and its threads, until [#close].
final class StoreConnection {
  /// @param path can end with a query
  /// @param body null to read
  /// @param secret the token or JWT in it, which no message may repeat
  record Request(String path, Map<String, String> headers, @Nullable String body, String secret) {
    @Override
    public String toString() {
      return "Request[hidden]";
    }
  }

  private static final int MAX_ANSWER_BYTES = 2 << 20;

  final InetAddress node;
  private final URI store;
  private final HttpClient client;

  /// Connects with the first request.
  ///
  /// @param tls null for http
  StoreConnection(URI store, InetAddress node, @Nullable SSLContext tls) {
    this.store = store;
    this.node = node;
    HttpClient.Builder builder =
        HttpClient.newBuilder()
            .version(HttpClient.Version.HTTP_1_1)
            .followRedirects(HttpClient.Redirect.NEVER)
            .proxy(HttpClient.Builder.NO_PROXY);
    if (tls != null) {
      builder.sslContext(tls).sslParameters(parameters(tls, Urls.server(store).host()));
    }
    this.client = builder.build();
  }

  private static SSLParameters parameters(SSLContext tls, String host) {
    SSLParameters parameters = tls.getDefaultSSLParameters();
    parameters.setServerNames(RelayLink.serverNames(host));
    return parameters;
  }

  /// @return never fails, and has no time limit
  CompletableFuture<Result> send(Request request) {
    // A proxy in front of the store routes by this header. Main allows it.
    HttpRequest.Builder http =
        HttpRequest.newBuilder(uriOf(request.path())).header("Host", store.getAuthority());
    request.headers().forEach(http::header);
    if (request.body() != null) {
      http.POST(HttpRequest.BodyPublishers.ofString(request.body()));
    }
    return client
        .sendAsync(
            http.build(),
            HttpResponse.BodyHandlers.limiting(
                HttpResponse.BodyHandlers.ofByteArray(), MAX_ANSWER_BYTES))
        .handle(
            (response, failure) ->
                failure == null
                    ? new Answered(
                        this,
                        new StoreAnswer(response.statusCode(), response.body(), request.secret()),
                        response.connectionLabel().orElse(null))
                    : new Failed(explain(failure, request.secret())));
  }

  sealed interface Result {}

  /// @param label of the TCP connection. If a node closes that, the HTTP client dials again by
  ///   itself, which can lead to another node.
  record Answered(StoreConnection connection, StoreAnswer answer, @Nullable String label)
      implements Result {
    boolean sharesConnectionWith(Answered other) {
      return connection == other.connection && label != null && label.equals(other.label);
    }
  }

  record Failed(IOException problem) implements Result {}

  private URI uriOf(String path) {
    List<String> parts = List.of(path.split("\\?", 2));
    String query = parts.size() > 1 ? parts.getLast() : null;
    try {
      return new URI(
          store.getScheme(),
          null,
          node.getHostAddress(),
          Urls.server(store).port(),
          parts.getFirst(),
          query,
          null);
    } catch (URISyntaxException e) {
      throw new IllegalArgumentException("the options allow no such path", e);
    }
  }

  private static IOException explain(Throwable failure, String secret) {
    Throwable root = failure;
    while (root.getCause() != null) {
      root = root.getCause();
    }
    String why = Objects.requireNonNullElse(root.getMessage(), "the connection was closed");
    String text =
        switch (failure.getCause()) {
          case SSLException tls
              when tls.getCause() instanceof ServerTrust.RefusedException refused ->
              "TLS to the store has failed: " + refused.getMessage();
          case SSLException _ ->
              "TLS to the store has failed: %s. Check that it speaks TLS at this port"
                  .formatted(why);
          case ConnectException _ -> "cannot connect to the store";
          case null, default -> "the request to the store has failed: " + why;
        };
    text = Quoted.plain(text.replace(secret, "(hidden)"));
    return root instanceof GeneralSecurityException
        ? new IOException(text, failure)
        : new StoreOutageException(text, failure);
  }

  /// Also ends a request that is running.
  void close() {
    client.shutdownNow();
  }
}
