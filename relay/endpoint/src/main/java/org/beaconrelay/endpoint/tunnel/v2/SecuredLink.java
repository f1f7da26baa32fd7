package org.beaconrelay.endpoint.tunnel.v2;

import org.beaconrelay.endpoint.machine.Route;
import org.beaconrelay.endpoint.machine.Socket;
import org.beaconrelay.endpoint.machine.Timeouts;

/// A paired link whose end-to-end handshake is done.
///
/// @param socket carries the plaintext of that TLS
/// @param expiresWallMs when the first of its certificates expires: that of either end, or the
///   bridge CA. After that, no connection may begin here.
public record SecuredLink(Socket socket, Route route, long expiresWallMs) {
  public boolean isCertified() {
    return socket.loop().wallMs() <= expiresWallMs;
  }

  /// Whether a certificate has expired, or does so soon.
  public boolean isExpiring() {
    return socket.loop().wallMs() + Timeouts.EXPIRY_MARGIN_MS > expiresWallMs;
  }
}
