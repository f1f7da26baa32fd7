package org.beaconrelay.identity.store;

import java.io.IOException;
import java.nio.file.Path;
import java.security.Principal;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import org.beaconrelay.base.pki.KeyedCertificate;
import org.beaconrelay.base.pki.OwnKeyManager;
import org.jspecify.annotations.Nullable;

/// The certificate that a bridge or a command shows if the store asks for one.
///
/// **Thread:** any; blocks.
public final class ClientCertificate {
  public static final ClientCertificate NONE = new ClientCertificate(null, null, List.of());

  /// The TLS alerts for a bad or missing certificate (RFC 8446, section 6.2).
  private static final Pattern ALERT =
      Pattern.compile("Received fatal alert: (\\w*certificate\\w*|unknown_ca)");

  /// Reads the files of certificate and key.
  public interface Source {
    KeyedCertificate read() throws IOException;
  }

  private final @Nullable Source source;
  private final List<Path> files;
  private @Nullable KeyedCertificate latest;
  private String problem = "";

  /// @param source null if the files can be read only once
  /// @param files the files that `source` reads
  public ClientCertificate(
      @Nullable KeyedCertificate first, @Nullable Source source, List<Path> files) {
    this.latest = first;
    this.source = source;
    this.files = files;
  }

  /// The files that it reads for each connection.
  public List<Path> files() {
    return files;
  }

  /// Always sends the certificate, as `bao` and `vault` do. Use it for the store.
  public KeyManager[] keyManagers() {
    return read().map(KeyedCertificate::keyManager).toArray(KeyManager[]::new);
  }

  /// Sends the certificate only if the server accepts its issuer. Use it for health checks: a
  /// service for which certificates are optional still refuses one of an unknown CA.
  public KeyManager[] keyManagersByIssuer() {
    return read().map(ByIssuer::new).toArray(KeyManager[]::new);
  }

  private static final class ByIssuer extends OwnKeyManager {
    private final List<X509Certificate> chain;

    ByIssuer(KeyedCertificate own) {
      super(own.key(), own.chain());
      this.chain = own.chain();
    }

    @Override
    public @Nullable String chooseEngineClientAlias(
        String[] keyTypes, Principal @Nullable [] issuers, @Nullable SSLEngine engine) {
      List<Principal> named = issuers == null ? List.of() : List.of(issuers);
      return named.isEmpty()
              || chain.stream()
                  .flatMap(
                      each ->
                          Stream.of(each.getIssuerX500Principal(), each.getSubjectX500Principal()))
                  .anyMatch(named::contains)
          ? super.chooseEngineClientAlias(keyTypes, issuers, engine)
          : null;
    }
  }

  /// Reads the files again. While only one of the two is renewed, the last pair stays in use.
  private synchronized Stream<KeyedCertificate> read() {
    if (source != null) {
      try {
        latest = source.read();
        problem = "";
      } catch (IOException e) {
        problem = ". The new files cannot be used: " + e.getMessage();
      }
    }
    return Stream.ofNullable(latest);
  }

  /// @return the server's behaviour, and the remedy; null if this failure has another cause
  public synchronized @Nullable String explain(Throwable failure) {
    for (Throwable each = failure; each != null; each = each.getCause()) {
      Matcher alert = ALERT.matcher(String.valueOf(each.getMessage()));
      if (each instanceof SSLException && alert.find()) {
        return latest == null
            ? "wants a client certificate. Add --store-client-cert and --store-client-key"
            : "refuses the client certificate (%s). Check its issuer and dates. It comes from --store-client-cert, BAO_CLIENT_CERT or VAULT_CLIENT_CERT%s"
                .formatted(alert.group(1), problem);
      }
    }
    return null;
  }
}
