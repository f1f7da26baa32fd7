package org.beaconrelay.endpoint.net;

import java.io.IOException;
import java.time.Duration;
import org.beaconrelay.endpoint.machine.Socket;
import org.beaconrelay.endpoint.session.RefuseReason;
import org.beaconrelay.endpoint.tunnel.ServiceOffer;

/// The broker's end of a tunnel that has no callers, and finds out whether the bridge reaches its
/// services.
///
/// **Thread:** one, and no event loop; blocks.
public interface ServiceProbe {
  /// How long a service gets to end a connection by itself.
  Duration END_TIMEOUT = Duration.ofSeconds(1);

  /// The bridge has not connected to a service.
  final class RefusedException extends IOException {
    private static final long serialVersionUID = 1L;

    private final RefuseReason reason;

    public RefusedException(RefuseReason reason) {
      super(reason.text());
      this.reason = reason;
    }

    public RefuseReason reason() {
      return reason;
    }
  }

  /// Waits until the bridge has accepted the broker.
  ServiceOffer awaitOffer(Duration atMost) throws IOException;

  /// Waits until the bridge has connected to a service. Close the result before the next call.
  ///
  /// @throws RefusedException if the bridge says that it has not
  ByteStream connect(String service, Duration atMost) throws IOException;

  /// Whether the bridge tells its brokers to avoid a service, although it has just connected to it.
  /// Then its health check fails.
  default boolean isUnhealthy(String service) {
    return false;
  }

  /// Ends the tunnel.
  void retire();

  Socket socket();
}
