package org.beaconrelay.app.commands.relay;

import java.nio.file.Path;
import org.beaconrelay.app.options.OptionReader;
import org.beaconrelay.app.options.RelayOptions;
import org.jspecify.annotations.Nullable;

/// The options of a relay's outer TLS.
///
/// @param directory keeps a self-signed certificate
record TlsConfig(Kind kind, @Nullable Path directory, @Nullable Path chain, @Nullable Path key) {
  enum Kind {
    OFF,
    SELF_SIGNED,
    FILES
  }

  static TlsConfig parse(OptionReader in) {
    if (in.isGiven(RelayOptions.TLS_CERT) || in.isGiven(RelayOptions.TLS_KEY)) {
      in.refuse(
          RelayOptions.TLS, "cannot be combined with --tls-cert and --tls-key: remove one of them");
      in.refuse(
          RelayOptions.IDENTITY,
          "keeps a self-signed certificate: remove it, or --tls-cert and --tls-key");
      in.requireTogether(RelayOptions.TLS_CERT, RelayOptions.TLS_KEY);
      return new TlsConfig(
          Kind.FILES, null, in.find(RelayOptions.TLS_CERT), in.find(RelayOptions.TLS_KEY));
    }
    if (in.get(RelayOptions.TLS).equals("off")) {
      in.refuse(RelayOptions.IDENTITY, "has no effect with --tls off: remove one of them");
      return new TlsConfig(Kind.OFF, null, null, null);
    }
    return new TlsConfig(Kind.SELF_SIGNED, in.find(RelayOptions.IDENTITY), null, null);
  }
}
