package org.beaconrelay.identity.store;

import java.io.IOException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLException;
import org.beaconrelay.endpoint.pki.KeyedCertificate;
import org.jspecify.annotations.Nullable;

/// The certificate that a bridge or a command shows if the store asks for one.
///
/// **Thread:** any; blocks.
public final class ClientCertificate {
  public static final ClientCertificate NONE = new ClientCertificate(null, null);

  /// What a server can say of a certificate, or of a missing one (RFC 8446, section 6.2).
  private static final Pattern ALERT =
      Pattern.compile("Received fatal alert: (\\w*certificate\\w*|unknown_ca)");

  /// Reads the files of certificate and key.
  public interface Source {
    KeyedCertificate read() throws IOException;
  }

  private final @Nullable Source files;
  private @Nullable KeyedCertificate latest;
  private String problem = "";

  /// @param files null if they can be read only once
  public ClientCertificate(@Nullable KeyedCertificate first, @Nullable Source files) {
    this.latest = first;
    this.files = files;
  }

  /// Reads the files again. While only one of the two is renewed, the last pair stays in use.
  public synchronized KeyManager[] keyManagers() {
    if (files != null) {
      try {
        latest = files.read();
        problem = "";
      } catch (IOException e) {
        problem = ". The new files cannot be used: " + e.getMessage();
      }
    }
    return latest == null ? new KeyManager[0] : new KeyManager[] {latest.keyManager()};
  }

  /// @return what the server does, and the remedy; null if this failure has another cause
  public synchronized @Nullable String explain(Throwable failure) {
    for (Throwable each = failure; each != null; each = each.getCause()) {
      Matcher alert = ALERT.matcher(String.valueOf(each.getMessage()));
      if (each instanceof SSLException && alert.find()) {
        return latest == null
            ? "wants a client certificate. Add --store-client-cert and --store-client-key"
            : "refuses the client certificate (%s). Check the issuer and the dates of --store-client-cert%s"
                .formatted(alert.group(1), problem);
      }
    }
    return null;
  }
}
