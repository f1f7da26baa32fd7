package org.beaconrelay.identity.invitation;

import java.util.regex.Pattern;
import org.beaconrelay.base.pki.PkiException;

/// A login of the secret store, which the token of a broker has to pass.
///
/// @param mount of a JWT or Kubernetes auth method
/// @param role in that mount
public record Login(String mount, String role) {
  private static final int MAX_CHARS = 200;

  /// The mount becomes a part of a URL, so no part of it can be `..`.
  private static final Pattern PARTS = Pattern.compile("\\w[\\w.-]*(/\\w[\\w.-]*)+");

  /// @param text `MOUNT/ROLE`
  /// @throws PkiException if it has another form
  public static Login parse(String text) throws PkiException {
    if (text.length() > MAX_CHARS || !PARTS.matcher(text).matches()) {
      throw new PkiException(
          "write the mount of an auth method and a role, such as shop/broker, in at most %d characters"
              .formatted(MAX_CHARS));
    }
    if (text.startsWith("auth/") || text.contains("/role/")) {
      throw new PkiException(
          "write only the mount and the role: shop/broker for auth/shop/role/broker");
    }
    int slash = text.lastIndexOf('/');
    return new Login(text.substring(0, slash), text.substring(slash + 1));
  }

  /// The only audience that the token of a broker may have.
  public static String audienceOf(String infoHash) {
    return "beacon:" + infoHash;
  }

  /// The text that [#parse] reads.
  @Override
  public String toString() {
    return mount + "/" + role;
  }
}
