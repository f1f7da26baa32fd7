package org.beaconrelay.identity.store;

import java.io.IOException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.beaconrelay.identity.list.StoreOutageException;
import org.beaconrelay.machines.Backoff;
import org.jspecify.annotations.Nullable;

/// The login to a secret store. It adds a token to each request.
///
/// With a JWT, it logs in again instead of renewing a token: near its maximum age, a renewal
/// succeeds with less time than was asked for. A given token has a [TokenRenewal].
///
/// A login is expensive for the store, and leaves a lease there. So the pause between two logins
/// doubles until one has given a token that works. A new JWT is tried at once.
///
/// **Thread:** any; blocks.
public final class StoreLogin {
  public sealed interface Method {}

  public record Token(Credential token) implements Method {}

  /// Kubernetes login and JWT login take the same request.
  public record JwtRole(String mount, String name, Credential jwt) implements Method {}

  private interface Call {
    StoreAnswer with(String token) throws IOException;
  }

  private static final Duration FIRST_PAUSE = Duration.ofSeconds(1);
  private static final Duration MAX_PAUSE = Duration.ofSeconds(30);

  /// A bridge without a token has to notice soon that the store is back.
  private static final long MAX_OUTAGE_PAUSE_NS = TimeUnit.SECONDS.toNanos(2);

  private final StoreHttp http;
  private final Method method;
  private final LongSupplier clockNs;
  private final Backoff backoff = new Backoff(FIRST_PAUSE, MAX_PAUSE);

  private @Nullable String token;
  private long loginNs;
  private long leaseNs;

  /// Whether the store has refused the last request with [#token].
  private boolean isRefused;

  private String triedJwt = "";
  private long triedNs;
  private long pauseNs;

  /// Why the latest login has failed; null if it has not.
  private @Nullable IOException failure;

  StoreLogin(StoreHttp http, Method method, LongSupplier clockNs) {
    this.http = http;
    this.method = method;
    this.clockNs = clockNs;
  }

  /// See [KvEngine#newLogins].
  BrokerLogins newLogins(Consumer<String> warnings) {
    return new BrokerLogins(http::another, warnings);
  }

  /// See [KvEngine#keepTokenValid].
  void keepTokenValid(Consumer<String> warnings) {
    if (method instanceof Token(Credential given)) {
      new TokenRenewal(http.another(), given, InstantSource.system(), warnings).start();
    }
  }

  /// See [StoreHttp#send].
  StoreAnswer send(String path, @Nullable Map<String, ?> body) throws IOException {
    return send(own -> http.send(path, body, own));
  }

  /// See [StoreHttp#readLatest].
  StoreAnswer readLatest(String path) throws IOException {
    return send(own -> http.readLatest(path, own));
  }

  /// See [StoreNodes#disconnect].
  synchronized void disconnect() {
    http.disconnect();
  }

  Duration timeout() {
    return http.timeout();
  }

  private synchronized StoreAnswer send(Call call) throws IOException {
    return switch (method) {
      case Token(Credential given) -> call.with(given.read());
      case JwtRole role -> send(call, role);
    };
  }

  /// The operator's remedy for a 403.
  String refusalAdvice() {
    return switch (method) {
      case Token(Credential given) -> "Check the token of %s and its policy".formatted(given);
      case JwtRole role -> "Check the policy of the role " + role.name();
    };
  }

  private StoreAnswer send(Call call, JwtRole role) throws IOException {
    StoreAnswer answer = call.with(tokenOf(role));
    if (answer.status == StoreAnswer.FORBIDDEN) {
      isRefused = true;
      String next = logIn(role); // the token may have been revoked
      if (next != null) {
        answer = call.with(next);
      }
    }
    isRefused = answer.status == StoreAnswer.FORBIDDEN;
    // A policy can allow reads and forbid writes, so only a token that has lasted ends the backoff.
    if (answer.status == StoreAnswer.OK
        && failure == null
        && clockNs.getAsLong() - loginNs >= Math.min(MAX_PAUSE.toNanos(), leaseNs / 3)) {
      backoff.afterSuccess();
      pauseNs = 0;
    }
    return answer;
  }

  /// A login can fail while the token is still valid, such as when the cluster's API is down.
  private String tokenOf(JwtRole role) throws IOException {
    if (token == null || clockNs.getAsLong() - loginNs >= leaseNs / 3 * 2) {
      try {
        logIn(role);
      } catch (IOException e) {
        if (!hasValidToken()) {
          throw e;
        }
      }
    }
    return Objects.requireNonNull(token);
  }

  private boolean hasValidToken() {
    return token != null && clockNs.getAsLong() - loginNs < leaseNs;
  }

  /// @return the new token; null if it is too early for a login, and the latest one has succeeded
  /// @throws IOException if this login fails, or it is too early and the latest one has failed
  private @Nullable String logIn(JwtRole role) throws IOException {
    String jwt = role.jwt().read();
    long nowNs = clockNs.getAsLong();
    boolean isUrgent = failure instanceof StoreOutageException && (isRefused || !hasValidToken());
    if (!jwt.equals(triedJwt)) {
      backoff.afterSuccess();
    } else if (nowNs - triedNs < (isUrgent ? Math.min(pauseNs, MAX_OUTAGE_PAUSE_NS) : pauseNs)) {
      if (failure != null) {
        throw failure;
      }
      return null;
    }
    triedJwt = jwt;
    triedNs = nowNs;
    pauseNs = backoff.afterFailure().toNanos();
    try {
      accept(http.logIn(role.mount(), role.name(), jwt), role, nowNs);
    } catch (IOException e) {
      failure = e;
      throw e;
    }
    failure = null;
    return token;
  }

  private void accept(StoreAnswer answer, JwtRole role, long begunNs) throws IOException {
    try {
      answer.requireOk("Check the role and the JWT");
    } catch (StoreOutageException e) {
      throw e;
    } catch (IOException e) {
      throw new IOException(
          "cannot log in as %s at auth/%s: %s".formatted(role.name(), role.mount(), e.getMessage()),
          e);
    }
    String issued = answer.text("/auth/client_token");
    long leaseS = answer.number("/auth/lease_duration");
    if (!Credential.TOKEN.matcher(issued).matches()) {
      throw StoreAnswer.unexpected();
    }
    token = issued;
    loginNs = begunNs;
    leaseNs = leaseS <= 0 ? Long.MAX_VALUE : TimeUnit.SECONDS.toNanos(leaseS);
  }
}
