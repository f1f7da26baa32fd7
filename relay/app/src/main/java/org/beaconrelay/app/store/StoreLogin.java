package org.beaconrelay.app.store;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.regex.Pattern;
import org.beaconrelay.app.terminal.IoProblems;
import org.beaconrelay.app.values.TypedText;
import org.beaconrelay.endpoint.pki.TextEncoding;
import org.jspecify.annotations.Nullable;

/// Gives each request to a secret store a token.
///
/// It logs in again instead of renewing a token: near its maximum age, a renewal succeeds with less
/// time than was asked for.
///
/// **Thread:** any; blocks.
final class StoreLogin {
  sealed interface Method {}

  record TokenFile(Path file) implements Method {}

  /// Kubernetes login and JWT login take the same request.
  record JwtRole(String mount, String name, Path jwtFile) implements Method {}

  private static final int MAX_FILE_BYTES = 64 << 10;
  private static final Pattern TOKEN = Pattern.compile("[!-~]+");

  /// A policy that forbids a request must not cause a login for each attempt.
  private static final long RETRY_INTERVAL_NS = TimeUnit.SECONDS.toNanos(10);

  private final StoreHttp http;
  private final Method method;
  private final LongSupplier clockNs;
  private @Nullable String token;
  private long loginNs;
  private long leaseNs;
  private long retryNs;

  StoreLogin(StoreHttp http, Method method, LongSupplier clockNs) {
    this.http = http;
    this.method = method;
    this.clockNs = clockNs;
    this.retryNs = clockNs.getAsLong();
  }

  /// See [StoreHttp#send].
  synchronized StoreAnswer send(String path, @Nullable Map<String, ?> body) throws IOException {
    StoreAnswer answer = http.send(path, body, token());
    if (answer.status == StoreAnswer.FORBIDDEN
        && method instanceof JwtRole
        && clockNs.getAsLong() - retryNs >= 0) {
      retryNs = clockNs.getAsLong() + RETRY_INTERVAL_NS;
      token = null; // it may have been revoked
      return http.send(path, body, token());
    }
    return answer;
  }

  private String token() throws IOException {
    return switch (method) {
      case TokenFile(Path file) -> read("--store-token-file", file);
      case JwtRole role -> tokenOf(role);
    };
  }

  /// A login can fail while the token is still valid, such as when the cluster's API is down.
  private String tokenOf(JwtRole role) throws IOException {
    String known = token;
    long ageNs = clockNs.getAsLong() - loginNs;
    if (known != null && ageNs < leaseNs / 3 * 2) {
      return known;
    }
    try {
      return logIn(role);
    } catch (IOException e) {
      if (known == null || ageNs >= leaseNs) {
        throw e;
      }
      return known;
    }
  }

  private String logIn(JwtRole role) throws IOException {
    long begunNs = clockNs.getAsLong();
    StoreAnswer answer =
        http.logIn(role.mount(), role.name(), read("--store-jwt-file", role.jwtFile()));
    try {
      answer.requireOk();
    } catch (StoreOutageException e) {
      throw e;
    } catch (IOException e) {
      throw new IOException(
          "cannot log in as %s at auth/%s: %s".formatted(role.name(), role.mount(), e.getMessage()),
          e);
    }
    String issued = answer.text("/auth/client_token");
    long leaseS = answer.number("/auth/lease_duration");
    if (!TOKEN.matcher(issued).matches()) {
      throw StoreAnswer.unexpected();
    }
    token = issued;
    loginNs = begunNs;
    leaseNs = leaseS <= 0 ? Long.MAX_VALUE : TimeUnit.SECONDS.toNanos(leaseS);
    return issued;
  }

  /// Messages do not name the file: somebody may have given the token in its place.
  private static String read(String flag, Path file) throws IOException {
    byte[] bytes;
    try (InputStream in = Files.newInputStream(file)) {
      bytes = in.readNBytes(MAX_FILE_BYTES + 1);
    } catch (IOException e) {
      throw new IOException("%s: %s".formatted(flag, IoProblems.text(e)), e);
    }
    String text = TypedText.clean(TextEncoding.decode(bytes).strip());
    if (bytes.length > MAX_FILE_BYTES || !TOKEN.matcher(text).matches()) {
      throw new IOException(flag + ": the file must have one token, and nothing else");
    }
    return text;
  }
}
