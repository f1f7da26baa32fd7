package org.beaconrelay.endpoint.tls;

import io.netty.channel.Channel;
import io.netty.util.AttributeKey;
import java.time.Duration;
import java.time.Instant;

/// When the first certificate of a tunnel expires: that of either end, or the bridge CA. After
/// that, no connection may begin in the tunnel.
///
/// **Thread:** any.
public final class CertificateExpiry {
  private static final AttributeKey<Instant> EXPIRY = AttributeKey.valueOf("beacon-expiry");

  private CertificateExpiry() {}

  /// Records it after the handshake, which has checked that all certificates are valid.
  public static void set(Channel tunnel, Instant expiry) {
    tunnel.attr(EXPIRY).set(expiry);
  }

  public static boolean hasPassed(Channel tunnel) {
    return isWithin(tunnel, Duration.ZERO);
  }

  public static boolean isWithin(Channel tunnel, Duration time) {
    Instant expiry = tunnel.attr(EXPIRY).get();
    return expiry != null && Instant.now().plus(time).isAfter(expiry);
  }
}
