package org.beaconrelay.app.endpoints;

import java.net.ConnectException;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpTimeoutException;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509ExtendedTrustManager;
import org.beaconrelay.app.terminal.Quoted;
import org.beaconrelay.endpoint.net.ErrorText;

/// Asks a URL whether a service is healthy. It keeps its connection, uses no proxy, and follows no
/// redirect.
///
/// It accepts any certificate. A node is usually asked by an address that its certificate does not
/// name, and a false answer only changes which bridge callers try first.
///
/// **Thread:** confined to one; blocks.
final class HealthCheck implements Supplier<String> {
  /// With the pause between two checks, callers leave a node that hangs within 5 s.
  static final Duration TIMEOUT = Duration.ofSeconds(3);

  /// So many checks have to pass after one has failed, so that callers do not go back and forth.
  private static final int PASSES_TO_RECOVER = 3;

  private static final String NO_ANSWER = "gets no answer in time";

  private final HttpClient client;
  private final HttpRequest request;
  private final Duration timeout;
  private String problem = "";
  private int passes;

  HealthCheck(URI url, Duration timeout) {
    this.timeout = timeout;
    this.request = HttpRequest.newBuilder(url).header("User-Agent", "beacon").build();
    this.client =
        HttpClient.newBuilder()
            .version(HttpClient.Version.HTTP_1_1)
            .followRedirects(HttpClient.Redirect.NEVER)
            .proxy(HttpClient.Builder.NO_PROXY)
            .connectTimeout(timeout)
            .sslContext(AnyCertificate.context())
            .build();
  }

  /// Checks once.
  ///
  /// @return why the service counts as unhealthy; empty if it does not
  @Override
  public String get() {
    String failure = ask();
    if (!failure.isEmpty()) {
      problem = "its health check " + failure;
      passes = 0;
    } else if (!problem.isEmpty() && ++passes == PASSES_TO_RECOVER) {
      problem = "";
    }
    return problem;
  }

  private String ask() {
    CompletableFuture<HttpResponse<Void>> answer =
        client.sendAsync(request, HttpResponse.BodyHandlers.discarding());
    try {
      int status = answer.get(timeout.toMillis(), TimeUnit.MILLISECONDS).statusCode();
      return status / 100 == 2 ? "" : "answers with status " + status;
    } catch (TimeoutException _) {
      return NO_ANSWER;
    } catch (ExecutionException e) {
      Throwable cause = e.getCause() == null ? e : e.getCause();
      return switch (cause) {
        case HttpTimeoutException _ -> NO_ANSWER;
        case ConnectException _ -> "cannot connect to the host and port of --health-check";
        default -> "has failed: " + Quoted.plain(ErrorText.of(cause));
      };
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      return "was stopped";
    } finally {
      answer.cancel(true); // closes the connection, unless the answer is complete
    }
  }

  /// The JDK would add its own checks to a plain `X509TrustManager`.
  private static final class AnyCertificate extends X509ExtendedTrustManager {
    static SSLContext context() {
      try {
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(null, new TrustManager[] {new AnyCertificate()}, null);
        return context;
      } catch (GeneralSecurityException e) {
        throw new IllegalStateException("each JDK has TLS", e);
      }
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String authType, SSLEngine engine) {}

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String authType, Socket socket) {}

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String authType) {}

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String authType, SSLEngine engine) {}

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String authType, Socket socket) {}

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String authType) {}

    @Override
    public X509Certificate[] getAcceptedIssuers() {
      return new X509Certificate[0];
    }
  }
}
