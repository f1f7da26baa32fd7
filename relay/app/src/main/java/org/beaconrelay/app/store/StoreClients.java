package org.beaconrelay.app.store;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.List;
import org.beaconrelay.app.options.CertificateFiles;
import org.beaconrelay.app.options.Option;
import org.beaconrelay.app.options.OptionValues;
import org.beaconrelay.app.options.StoreOptions;
import org.beaconrelay.base.net.Urls;
import org.beaconrelay.base.pki.CertificateFile;
import org.beaconrelay.base.pki.PkiException;
import org.beaconrelay.endpoint.tls.HostAuthorities;
import org.beaconrelay.identity.store.ClientCertificate;
import org.beaconrelay.identity.store.Credential;
import org.beaconrelay.identity.store.KvEngine;
import org.beaconrelay.identity.store.StoreLogin;
import org.beaconrelay.identity.store.StoreTls;
import org.jspecify.annotations.Nullable;

/// The reader of the [StoreOptions]. It creates a client, but does not connect to the store.
public final class StoreClients {
  /// Short, because a bridge retries by itself.
  private static final Duration BRIDGE_TIMEOUT = Duration.ofSeconds(5);

  /// A command has one attempt, and its first request includes the start of TLS in a new JVM.
  private static final Duration COMMAND_TIMEOUT = Duration.ofSeconds(30);

  private static final List<Option<?>> LOGIN_OPTIONS =
      List.of(StoreOptions.TOKEN_FILE, StoreOptions.ROLE, StoreOptions.JWT_FILE);
  private static final String NO_LOGIN =
      "needs a login: add --store-token-file, or --store-role and --store-jwt-file";

  private StoreClients() {}

  /// @return null if no store is given, or there are problems
  public static @Nullable KvEngine ofBridge(OptionValues values, ClientCertificate own) {
    if (!hasStore(values)) {
      return null;
    }
    if (!hasLogin(values)) {
      values.refuse(StoreOptions.ADDRESS, NO_LOGIN);
    }
    return engine(values, method(values), own, BRIDGE_TIMEOUT);
  }

  /// Like [#ofBridge], but without a login in the options, it uses that of the [StoreShell].
  public static @Nullable KvEngine ofCommand(OptionValues values) {
    if (!hasStore(values)) {
      return null;
    }
    ClientCertificate own = ClientCertificates.read(values);
    if (hasLogin(values)) {
      return engine(values, method(values), own, COMMAND_TIMEOUT);
    }
    Credential token = StoreShell.token(values);
    if (token == null) {
      values.refuse(
          StoreOptions.ADDRESS, NO_LOGIN + ". Or run `bao login`, or set BAO_TOKEN or VAULT_TOKEN");
      return engine(values, null, own, COMMAND_TIMEOUT);
    }
    StoreShell.addSettings(values, !isPlain(values.again().find(StoreOptions.ADDRESS)));
    return engine(values, new StoreLogin.Token(token), own, COMMAND_TIMEOUT);
  }

  /// Whether the store's certificate needs a CA of the host.
  public static boolean usesHostCas(OptionValues values) {
    URI address = values.find(StoreOptions.ADDRESS);
    return address != null && !isPlain(address) && !values.isGiven(StoreOptions.CA);
  }

  private static boolean hasStore(OptionValues values) {
    values.show(StoreOptions.CA, "host"); // until a file is read
    if (!values.isGiven(StoreOptions.ADDRESS)) {
      for (Option<?> option : StoreOptions.options()) {
        if (!ClientCertificates.OPTIONS.contains(option)) { // a health check uses them too
          values.refuse(option, "has no effect without --identity-store");
        }
      }
    }
    return values.isGiven(StoreOptions.ADDRESS);
  }

  private static boolean hasLogin(OptionValues values) {
    return LOGIN_OPTIONS.stream().anyMatch(values::isGiven);
  }

  private static boolean isPlain(@Nullable URI address) {
    return address != null && address.getScheme().equals("http");
  }

  private static @Nullable KvEngine engine(
      OptionValues values,
      StoreLogin.@Nullable Method method,
      ClientCertificate own,
      Duration timeout) {
    URI address = values.find(StoreOptions.ADDRESS);
    String mount = values.get(StoreOptions.MOUNT);
    String path = values.get(StoreOptions.PATH);
    String namespace = values.find(StoreOptions.NAMESPACE);
    String name = values.find(StoreOptions.SERVER_NAME);
    Authorities authorities = authorities(values);
    if (isPlain(address)) {
      values.refuse(StoreOptions.CA, "has no effect with http://");
      values.refuse(StoreOptions.SERVER_NAME, "has no effect with http://");
    }
    if (address == null || authorities == null || method == null) {
      return null;
    }
    String peer = name == null ? Urls.server(address).host() : name;
    return KvEngine.of(
        new KvEngine.Settings(
            address,
            namespace,
            mount,
            path,
            timeout,
            isPlain(address) ? null : StoreShell.proxy(values)),
        method,
        () -> {
          try {
            return StoreTls.context(authorities.load(), peer, own.keyManagers());
          } catch (PkiException e) {
            throw new IOException("--store-ca: " + e.problem(), e);
          } catch (GeneralSecurityException e) {
            throw new IOException(cannotLoad(e), e);
          }
        },
        own);
  }

  private interface Authorities {
    List<X509Certificate> load() throws IOException, GeneralSecurityException, PkiException;
  }

  /// Loads the CAs once at the start, so that a wrong file is an error of the configuration.
  private static @Nullable Authorities authorities(OptionValues values) {
    if (values.isGiven(StoreOptions.CA)) {
      return values.read(
          StoreOptions.CA,
          file -> {
            List<X509Certificate> first = CertificateFile.readAuthorities(file, values::warn);
            boolean isPipe = Credential.isPipe(file);
            // The file is read again and again, so only the first read warns.
            return () -> isPipe ? first : CertificateFile.readAuthorities(file, _ -> {});
          });
    }
    try {
      HostAuthorities.load();
      return HostAuthorities::load;
    } catch (IOException | GeneralSecurityException e) {
      values.refuse(StoreOptions.ADDRESS, cannotLoad(e));
      return null;
    }
  }

  private static String cannotLoad(Exception e) {
    return "the CA certificates cannot be loaded: " + e.getMessage();
  }

  private static StoreLogin.@Nullable Method method(OptionValues values) {
    Credential token = credential(values, StoreOptions.TOKEN_FILE, "token");
    String role = values.find(StoreOptions.ROLE);
    Credential jwt = credential(values, StoreOptions.JWT_FILE, "JWT");
    String mount = values.get(StoreOptions.LOGIN);
    if (values.isGiven(StoreOptions.TOKEN_FILE)) {
      for (Option<?> option :
          List.of(StoreOptions.ROLE, StoreOptions.JWT_FILE, StoreOptions.LOGIN)) {
        values.refuse(option, "cannot be combined with --store-token-file: remove one of them");
      }
      return token == null ? null : new StoreLogin.Token(token);
    }
    values.requireTogether(StoreOptions.ROLE, StoreOptions.JWT_FILE);
    return role == null || jwt == null ? null : new StoreLogin.JwtRole(mount, role, jwt);
  }

  private static @Nullable Credential credential(
      OptionValues values, Option<Path> option, String kind) {
    Path file = values.find(option);
    if (file == null) {
      return null;
    }
    CertificateFiles.warnIfReadableByOthers(values::warn, kind, file);
    return Credential.ofFile(option.flag(), file);
  }
}
