package org.beaconrelay.app.store;

import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.beaconrelay.app.options.CertificateFiles;
import org.beaconrelay.app.options.EndpointOptions;
import org.beaconrelay.app.options.Findings;
import org.beaconrelay.app.options.Option;
import org.beaconrelay.app.options.OptionValues;
import org.beaconrelay.app.options.StoreOptions;
import org.beaconrelay.identity.store.Credential;
import org.jspecify.annotations.Nullable;

/// The settings that `bao` and `vault` take from an operator's shell. A command uses them if its
/// options have no login. A bridge takes only the client certificate.
///
/// The address is left out: a variable that is there for other work must not decide which identity
/// a command changes.
public final class StoreShell {
  /// The first prefix takes precedence, as in `bao`.
  private static final List<String> PREFIXES = List.of("BAO_", "VAULT_");

  private static final String TOKEN_FILE = ".vault-token";

  private StoreShell() {}

  /// @return null if the shell has none
  static @Nullable Credential token(Findings findings) {
    Map<String, String> environment = findings.values().environment();
    String variable = variable("TOKEN", environment);
    if (variable != null) {
      return Credential.ofVariable(variable, environment.getOrDefault(variable, ""));
    }
    String pathVariable = variable("TOKEN_PATH", environment);
    try {
      Path file =
          pathVariable == null
              ? Path.of(environment.getOrDefault("HOME", ""), TOKEN_FILE)
              : Path.of(environment.getOrDefault(pathVariable, ""));
      if (pathVariable == null && (!file.isAbsolute() || !Files.exists(file))) {
        return null;
      }
      CertificateFiles.warnIfReadableByOthers(findings::warn, "token", file);
      return Credential.ofFile(pathVariable == null ? "~/" + TOKEN_FILE : pathVariable, file);
    } catch (InvalidPathException _) {
      return null; // no file can be there
    }
  }

  /// Adds the settings that go with that token, unless options give them.
  static void addSettings(Findings findings, boolean hasTls) {
    add(findings, StoreOptions.NAMESPACE, "NAMESPACE");
    if (hasTls) {
      add(findings, StoreOptions.CA, "CACERT");
      add(findings, StoreOptions.SERVER_NAME, "TLS_SERVER_NAME");
    }
  }

  private static void add(Findings findings, Option<?> option, String name) {
    String variable = variable(name, findings.values().environment());
    if (variable != null) {
      findings.adopt(option, findings.values().environment().get(variable), variable);
    }
  }

  /// @return the variable or option by which an operator could expect a proxy; null if there is
  ///   none
  static @Nullable String proxy(OptionValues values) {
    Map<String, String> environment = values.environment();
    return Stream.of(
            "BAO_PROXY_ADDR",
            "VAULT_PROXY_ADDR",
            "BAO_HTTP_PROXY",
            "VAULT_HTTP_PROXY",
            "HTTPS_PROXY",
            "https_proxy")
        .filter(variable -> !environment.getOrDefault(variable, "").isBlank())
        .findFirst()
        .orElse(values.isGiven(EndpointOptions.PROXY) ? EndpointOptions.PROXY.flag() : null);
  }

  /// A hint how to select the store of this shell; empty if it has none.
  public static String advice(Map<String, String> environment) {
    String variable = variable("ADDR", environment);
    return variable == null
        ? ""
        : ". For the store of this shell, add --identity-store \"$%s\"".formatted(variable);
  }

  /// @return the whole name; null if no such variable is set
  static @Nullable String variable(String name, Map<String, String> environment) {
    return PREFIXES.stream()
        .map(prefix -> prefix + name)
        .filter(variable -> !environment.getOrDefault(variable, "").isBlank())
        .findFirst()
        .orElse(null);
  }
}
