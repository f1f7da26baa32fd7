package org.beaconrelay.app.store;

import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.beaconrelay.app.options.Findings;
import org.beaconrelay.app.options.Option;
import org.beaconrelay.app.options.OptionReader;
import org.beaconrelay.app.options.StoreOptions;
import org.jspecify.annotations.Nullable;

/// The [StoreOptions] that lead to an identity in OpenBao or Vault.
///
/// @param ca null for the CAs of the host
/// @param serverName null for the host of the address
/// @param proxy see [StoreShell#proxy]
public record StoreConfig(
    Place place,
    Login login,
    @Nullable Path ca,
    @Nullable String serverName,
    @Nullable String proxy) {
  static final String NO_LOGIN =
      "needs a login: add --store-token-file, or --store-role and --store-jwt-file";

  /// Where the identity is.
  ///
  /// @param address null if it has a problem
  public record Place(
      @Nullable URI address, @Nullable String namespace, String mount, String path) {
    public boolean hasTls() {
      return address != null && address.getScheme().equals("https");
    }

    boolean isPlain() {
      return address != null && !hasTls();
    }
  }

  /// A token, or else a role with its JWT.
  ///
  /// @param mount of the role's auth method
  public record Login(
      @Nullable Path tokenFile, @Nullable String role, @Nullable Path jwtFile, String mount) {
    private static Login parse(OptionReader in) {
      if (in.isGiven(StoreOptions.TOKEN_FILE)) {
        for (Option<?> option :
            List.of(StoreOptions.ROLE, StoreOptions.JWT_FILE, StoreOptions.LOGIN)) {
          in.refuse(option, "cannot be combined with --store-token-file: remove one of them");
        }
      } else {
        in.requireTogether(StoreOptions.ROLE, StoreOptions.JWT_FILE);
      }
      return new Login(
          in.find(StoreOptions.TOKEN_FILE),
          in.find(StoreOptions.ROLE),
          in.find(StoreOptions.JWT_FILE),
          in.get(StoreOptions.LOGIN));
    }

    static boolean isGiven(Findings findings) {
      return Stream.of(StoreOptions.TOKEN_FILE, StoreOptions.ROLE, StoreOptions.JWT_FILE)
          .anyMatch(findings::isGiven);
    }

    public List<Path> files() {
      return Stream.of(tokenFile, jwtFile).filter(Objects::nonNull).toList();
    }
  }

  /// @return null if no store is given
  public static @Nullable StoreConfig ofBridge(OptionReader in) {
    if (!Login.isGiven(in)) {
      in.refuse(StoreOptions.ADDRESS, NO_LOGIN);
    }
    return parse(in);
  }

  /// Like [#ofBridge], but it needs no login.
  static @Nullable StoreConfig parse(OptionReader in) {
    in.show(StoreOptions.CA, "host"); // unless it is given
    if (!in.isGiven(StoreOptions.ADDRESS)) {
      for (Option<?> option : StoreOptions.options()) {
        if (!ClientCertificateConfig.OPTIONS.contains(option)) { // a health check uses them too
          in.refuse(option, "has no effect without --identity-store");
        }
      }
      return null;
    }
    Place place =
        new Place(
            in.find(StoreOptions.ADDRESS),
            in.find(StoreOptions.NAMESPACE),
            in.get(StoreOptions.MOUNT),
            in.get(StoreOptions.PATH));
    if (place.isPlain()) {
      in.refuse(StoreOptions.CA, "has no effect with http://");
      in.refuse(StoreOptions.SERVER_NAME, "has no effect with http://");
    }
    return new StoreConfig(
        place,
        Login.parse(in),
        in.find(StoreOptions.CA),
        in.find(StoreOptions.SERVER_NAME),
        place.isPlain() ? null : StoreShell.proxy(in.values()));
  }
}
