package org.beaconrelay.app.store;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import org.beaconrelay.app.options.BridgeOptions;
import org.beaconrelay.app.options.CertificateFiles;
import org.beaconrelay.app.options.Findings;
import org.beaconrelay.app.options.Option;
import org.beaconrelay.app.options.OptionReader;
import org.beaconrelay.app.options.StoreOptions;
import org.beaconrelay.app.values.HealthUrl;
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

/// Creates the client for a [StoreConfig]. It reads files, but does not connect to the store.
public final class StoreClients {
  /// Short, because a bridge retries by itself.
  private static final Duration BRIDGE_TIMEOUT = Duration.ofSeconds(5);

  /// A command has one attempt, and its first request includes the start of TLS in a new JVM.
  private static final Duration COMMAND_TIMEOUT = Duration.ofSeconds(30);

  private StoreClients() {}

  /// @return null if there are problems
  public static @Nullable KvEngine ofBridge(
      StoreConfig config, ClientCertificate own, Findings findings) {
    return engine(config, method(config.login(), findings), own, BRIDGE_TIMEOUT, findings);
  }

  /// For a command that takes only the store's options. Without a login among them, it uses the
  /// login of the [StoreShell].
  ///
  /// @return null if no store is given, or there are problems
  public static @Nullable KvEngine ofCommand(OptionReader in) {
    URI address = in.values().find(StoreOptions.ADDRESS);
    boolean usesShell = in.isGiven(StoreOptions.ADDRESS) && !StoreConfig.Login.isGiven(in);
    Credential token = usesShell ? StoreShell.token(in) : null;
    if (token != null) {
      StoreShell.addSettings(in, address == null || address.getScheme().equals("https"));
    } else if (usesShell) {
      in.refuse(
          StoreOptions.ADDRESS,
          StoreConfig.NO_LOGIN + ". Or run `bao login`, or set BAO_TOKEN or VAULT_TOKEN");
    }
    StoreConfig config = StoreConfig.parse(in);
    if (config == null) {
      return null;
    }
    boolean hasTlsServer =
        config.place().hasTls()
            || in.values().get(BridgeOptions.HEALTH_CHECKS).stream().anyMatch(HealthUrl::hasTls);
    ClientCertificate own = ClientCertificateConfig.parse(in, hasTlsServer).load(hasTlsServer, in);
    StoreLogin.Method method =
        token == null ? method(config.login(), in) : new StoreLogin.Token(token);
    return engine(config, method, own, COMMAND_TIMEOUT, in);
  }

  private static @Nullable KvEngine engine(
      StoreConfig config,
      StoreLogin.@Nullable Method method,
      ClientCertificate own,
      Duration timeout,
      Findings findings) {
    StoreConfig.Place place = config.place();
    URI address = place.address();
    Authorities authorities = authorities(config.ca(), findings);
    if (address == null || authorities == null || method == null) {
      return null;
    }
    String peer = Objects.requireNonNullElse(config.serverName(), Urls.server(address).host());
    return KvEngine.of(
        new KvEngine.Settings(
            address, place.namespace(), place.mount(), place.path(), timeout, config.proxy()),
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
  private static @Nullable Authorities authorities(@Nullable Path ca, Findings findings) {
    if (findings.isGiven(StoreOptions.CA)) {
      return findings.read(
          StoreOptions.CA,
          ca,
          file -> {
            List<X509Certificate> first = CertificateFile.readAuthorities(file, findings::warn);
            boolean isPipe = Credential.isPipe(file);
            // The file is read again and again, so only the first read warns.
            return () -> isPipe ? first : CertificateFile.readAuthorities(file, _ -> {});
          });
    }
    try {
      HostAuthorities.load();
      return HostAuthorities::load;
    } catch (IOException | GeneralSecurityException e) {
      findings.refuse(StoreOptions.ADDRESS, cannotLoad(e));
      return null;
    }
  }

  private static String cannotLoad(Exception e) {
    return "the CA certificates cannot be loaded: " + e.getMessage();
  }

  private static StoreLogin.@Nullable Method method(StoreConfig.Login login, Findings findings) {
    Credential token = credential(StoreOptions.TOKEN_FILE, login.tokenFile(), "token", findings);
    Credential jwt = credential(StoreOptions.JWT_FILE, login.jwtFile(), "JWT", findings);
    if (token != null) {
      return new StoreLogin.Token(token);
    }
    return login.role() == null || jwt == null
        ? null
        : new StoreLogin.JwtRole(login.mount(), login.role(), jwt);
  }

  private static @Nullable Credential credential(
      Option<Path> option, @Nullable Path file, String kind, Findings findings) {
    if (file == null) {
      return null;
    }
    CertificateFiles.warnIfReadableByOthers(findings::warn, kind, file);
    return Credential.ofFile(option.flag(), file);
  }
}
