package org.beaconrelay.identity;

import java.io.IOException;
import java.util.SortedMap;
import org.beaconrelay.identity.invitation.Login;

/// Asks a secret store whether the token of a broker may log in.
///
/// **Thread:** any; blocks for a limited time.
public interface Logins {
  /// For a bridge without a store.
  Logins NONE =
      (_, _) -> {
        throw new RefusedException("this bridge has no --identity-store");
      };

  /// @return the store's metadata of the login, such as the name of a pod
  /// @throws RefusedException if the store says no. No message contains the token.
  /// @throws IOException if the store cannot say
  SortedMap<String, String> logIn(Login login, String token) throws IOException;
}
