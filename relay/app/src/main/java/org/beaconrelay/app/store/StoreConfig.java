package org.beaconrelay.app.store;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.List;
import javax.net.ssl.SSLContext;
import org.beaconrelay.app.options.Option;
import org.beaconrelay.app.options.OptionValues;
import org.beaconrelay.app.options.StoreOptions;
import org.beaconrelay.endpoint.pki.CertificateFile;
import org.beaconrelay.endpoint.tls.HostAuthorities;
import org.jspecify.annotations.Nullable;

/// Reads the [StoreOptions].
public final class StoreConfig {
  /// A bridge tries again by itself, and a connection that is dead must not delay a revocation.
  public static final Duration BRIDGE_TIMEOUT = Duration.ofSeconds(5);

  /// A command has one attempt, and its first request includes the start of TLS in a new JVM.
  public static final Duration COMMAND_TIMEOUT = Duration.ofSeconds(30);

  private StoreConfig() {}

  /// Does not connect to the store.
  ///
  /// @param timeout for each request
  /// @return null if no store is given, or there are problems
  public static @Nullable KvEngine read(OptionValues values, Duration timeout) {
    values.show(StoreOptions.CA, "host"); // until a file is read
    if (!values.isGiven(StoreOptions.ADDRESS)) {
      for (Option<?> option : StoreOptions.options()) {
        values.refuse(option, "has no effect without --identity-store");
      }
      return null;
    }
    URI address = values.find(StoreOptions.ADDRESS);
    String mount = values.get(StoreOptions.MOUNT);
    String path = values.get(StoreOptions.PATH);
    String namespace = values.find(StoreOptions.NAMESPACE);
    SSLContext tls = tls(values, address);
    StoreLogin.Method method = method(values);
    if (address == null || tls == null || method == null) {
      return null;
    }
    StoreHttp http = new StoreHttp(address, tls, namespace, timeout);
    return new KvEngine(new StoreLogin(http, method, System::nanoTime), mount, path);
  }

  private static @Nullable SSLContext tls(OptionValues values, @Nullable URI address) {
    List<X509Certificate> authorities =
        values.read(StoreOptions.CA, CertificateFile::readAuthorities);
    String name = values.find(StoreOptions.SERVER_NAME);
    if (address != null && address.getScheme().equals("http")) {
      values.refuse(StoreOptions.CA, "has no effect with http://");
      values.refuse(StoreOptions.SERVER_NAME, "has no effect with http://");
    }
    try {
      return StoreTls.context(authorities == null ? HostAuthorities.load() : authorities, name);
    } catch (IOException | GeneralSecurityException e) {
      values.refuse(
          StoreOptions.ADDRESS, "the CA certificates cannot be loaded: " + e.getMessage());
      return null;
    }
  }

  private static StoreLogin.@Nullable Method method(OptionValues values) {
    Path token = values.find(StoreOptions.TOKEN_FILE);
    String role = values.find(StoreOptions.ROLE);
    Path jwt = values.find(StoreOptions.JWT_FILE);
    String mount = values.get(StoreOptions.LOGIN);
    if (values.isGiven(StoreOptions.TOKEN_FILE)) {
      for (Option<?> option :
          List.of(StoreOptions.ROLE, StoreOptions.JWT_FILE, StoreOptions.LOGIN)) {
        values.refuse(option, "cannot be combined with --store-token-file: remove one of them");
      }
      return token == null ? null : new StoreLogin.TokenFile(token);
    }
    values.requireTogether(StoreOptions.ROLE, StoreOptions.JWT_FILE);
    if (!values.isGiven(StoreOptions.ROLE) && !values.isGiven(StoreOptions.JWT_FILE)) {
      values.refuse(
          StoreOptions.ADDRESS,
          "needs a login: add --store-token-file, or --store-role and --store-jwt-file");
    }
    return role == null || jwt == null ? null : new StoreLogin.JwtRole(mount, role, jwt);
  }
}
