package org.beaconrelay.identity.store;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.IOException;
import java.net.http.HttpHeaders;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.beaconrelay.base.text.JsonValue;
import org.beaconrelay.base.text.Quoted;
import org.beaconrelay.identity.RefusedException;
import org.beaconrelay.identity.list.StoreOutageException;

/// An answer of a secret store.
///
/// **Thread:** immutable.
final class StoreAnswer {
  static final int OK = 200;
  static final int NO_CONTENT = 204;
  static final int REDIRECT = 307;
  static final int BAD_REQUEST = 400;
  static final int FORBIDDEN = 403;
  static final int NOT_FOUND = 404;
  static final int TOO_MANY_REQUESTS = 429;
  private static final int SERVER_ERROR = 500;
  private static final int MAX_ERROR_CHARS = 200;

  /// The answer of Go's HTTP server to plain HTTP at a TLS port.
  private static final String PLAIN_AT_TLS = "Client sent an HTTP request to an HTTPS server";

  /// A standby redirects to the same path at its active node.
  private static final Pattern API = Pattern.compile("^https?://[^/]+/v1/");

  final int status;

  /// The body. It has no fields if a proxy has answered with HTML.
  private final JsonValue json;

  private final String error;

  /// Whether it lacks the form that OpenBao and Vault give their answers.
  private final boolean isForeign;

  /// Whether the active node has answered this read. False if that is not known.
  final boolean isLatest;

  final Nonce.Echo echo;

  /// @param secret the token or JWT of the request, which no message may repeat
  StoreAnswer(int status, HttpHeaders headers, byte[] body, String secret, Nonce nonce) {
    this.status = status;
    this.json = JsonValue.orNull(body);
    boolean wantsTls = status == BAD_REQUEST && new String(body, US_ASCII).startsWith(PLAIN_AT_TLS);
    this.isForeign = !wantsTls && !hasOwnForm(headers);
    String said =
        wantsTls
            ? "it speaks TLS: write https://"
            : isForeign ? ForeignAnswer.describe(headers, body) : firstError();
    String text = said.replace(secret, "(hidden)").replaceAll("\\s+", " ").strip();
    this.error = Quoted.plain(text.substring(0, Math.min(text.length(), MAX_ERROR_CHARS)));
    this.echo = nonce.echoIn(texts("/warnings"));
    this.isLatest = false;
  }

  private StoreAnswer(StoreAnswer other) {
    this.status = other.status;
    this.json = other.json;
    this.error = other.error;
    this.isForeign = other.isForeign;
    this.echo = other.echo;
    this.isLatest = true;
  }

  private boolean hasOwnForm(HttpHeaders headers) {
    return status / 100 == 2
        ? status == NO_CONTENT || !json.fieldTexts().isEmpty()
        : json.at("/errors").kind() == JsonValue.Kind.ARRAY
            || json.at("/warnings").kind() == JsonValue.Kind.ARRAY
            || !fields("/data").isEmpty()
            || (status == REDIRECT
                && API.matcher(headers.firstValue("Location").orElse("")).find());
  }

  private String firstError() {
    return texts("/errors").stream().findFirst().orElse("");
  }

  /// A copy that [#isLatest], unless a successful answer lacks its nonce and so may be from a
  /// cache.
  StoreAnswer asLatest() {
    return status == OK && echo != Nonce.Echo.OWN ? this : new StoreAnswer(this);
  }

  /// @return empty if it is missing
  String text(String pointer) {
    return json.at(pointer).text();
  }

  /// The elements of an array.
  List<String> texts(String pointer) {
    return json.at(pointer).texts();
  }

  long number(String pointer) throws IOException {
    try {
      return Long.parseLong(text(pointer));
    } catch (NumberFormatException _) {
      throw unexpected();
    }
  }

  /// The fields of an object.
  Map<String, String> fields(String pointer) {
    return json.at(pointer).fieldTexts();
  }

  boolean isConflict() {
    return status == BAD_REQUEST && firstError().contains("check-and-set");
  }

  /// Whether the KV engine has no such entry. A 404 for a namespace or a mount names its cause.
  boolean isMissingEntry() {
    return status == NOT_FOUND && error.isEmpty() && !isForeign;
  }

  /// For `sys/internal/ui/mounts`: the token is valid, but has no right in such a mount.
  boolean isHiddenMount() {
    return status == FORBIDDEN && error.contains("preflight capability check");
  }

  /// For an answer of `sys/health`.
  boolean isOfActiveNode() {
    return status == OK
        && text("/standby").equals("false")
        && !text("/performance_standby").equals("true")
        && !mayBeOfSecondaryCluster();
  }

  /// For an answer of `sys/health`. In a secondary cluster of Vault Enterprise, even the active
  /// node has only a copy. A standby says `unknown` while it has no news from its active node.
  boolean mayBeOfSecondaryCluster() {
    return switch (text("/replication_performance_mode")) {
      case "secondary", "bootstrapping" -> true;
      case "unknown" -> text("/enterprise").equals("true");
      default -> false;
    };
  }

  /// For an answer of `sys/health`: whether this is the free edition of Vault, whose standbys
  /// answer no read themselves. OpenBao has never had this field.
  boolean isOfStoreThatAlwaysForwards() {
    return status == OK && text("/enterprise").equals("false");
  }

  /// Whether a working store has answered, and has accepted the token.
  boolean isExpected() {
    return (status == OK && !isForeign) || status == NO_CONTENT || isConflict();
  }

  /// Whether another node may do better: this one is sealed, has no leader, or redirects to it.
  boolean isOfUnfitNode() {
    return status >= SERVER_ERROR || isRedirect();
  }

  boolean isRedirect() {
    return status / 100 == 3;
  }

  /// Status and error, for a message.
  String summary() {
    return (isForeign
            ? "the answer %d%s is not one of OpenBao or Vault, but of something in front of it,"
                + " such as a proxy"
            : "the store answers %d%s")
        .formatted(status, error.isEmpty() ? "" : " (" + error + ")");
  }

  /// @param refusalAdvice the remedy for a 403
  /// @throws IOException unless the request has succeeded
  StoreAnswer requireOk(String refusalAdvice) throws IOException {
    if (isForeign) {
      throw foreign();
    }
    if (status == OK) {
      return this;
    }
    String said = summary();
    if (status == TOO_MANY_REQUESTS) {
      throw new StoreOutageException(
          said + ". Give the mount of the identity a rate limit quota of its own", null);
    }
    if (status >= SERVER_ERROR) {
      throw new StoreOutageException(said, null);
    }
    if (status == NOT_FOUND) {
      throw new IOException(said + ". Check --identity-store, --store-namespace and the mount");
    }
    if (status == FORBIDDEN) {
      throw new RefusedException(said + ". " + refusalAdvice);
    }
    throw new IOException(
        switch (status / 100) {
          case 2 -> said + ", unlike a KV engine of version 2";
          case 3 -> said + ", and no token follows a redirect. Give the address of its active node";
          default -> said;
        });
  }

  private IOException foreign() {
    if (status == TOO_MANY_REQUESTS || status >= SERVER_ERROR) {
      return new StoreOutageException(summary(), null);
    }
    String problem =
        summary()
            + ". Check --identity-store, and that this host may reach /v1/ there without a sign-on";
    return status == FORBIDDEN ? new RefusedException(problem) : new IOException(problem);
  }

  static IOException unexpected() {
    return new IOException(
        "the answer is not one of OpenBao or Vault. Check --identity-store and --store-mount");
  }
}
