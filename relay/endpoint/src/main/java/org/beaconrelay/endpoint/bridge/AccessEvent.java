package org.beaconrelay.endpoint.bridge;

import java.net.InetSocketAddress;
import java.security.cert.X509Certificate;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/// An entry of the access log: a connection, certificate or refusal that a broker got from a
/// bridge.
///
/// @param timeMs since 1970
/// @param bridge the tag of the bridge's process
/// @param broker its name, or else the subject of its certificate: any text
/// @param certificate which the broker has shown in this tunnel
public record AccessEvent(
    long timeMs, String bridge, String broker, X509Certificate certificate, What what) {
  public sealed interface What {}

  /// @param id random
  /// @param caller as the broker claims; null if it is not an IP address
  /// @param port of the bridge, towards the service; 0 for a Unix socket
  public record Opened(long id, String service, @Nullable InetSocketAddress caller, int port)
      implements What {}

  /// @param ending `completed`, `reset`, or why the bridge has reset it
  public record Closed(
      Opened opened, long durationMs, long bytesToService, long bytesFromService, String ending)
      implements What {}

  /// @param service as the broker has asked for it
  public record Refused(String service, @Nullable InetSocketAddress caller, String reason)
      implements What {}

  /// @param issued SHA-256 of the new certificate
  /// @param login the secret store's facts about the broker's token: any text
  public record Certified(String issued, SortedMap<String, String> login) implements What {}

  /// @param detail any text, or empty
  public record Denied(String reason, String detail) implements What {}
}
