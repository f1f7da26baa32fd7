package org.beaconrelay.endpoint.dial;

import java.io.IOException;
import java.time.InstantSource;
import org.beaconrelay.endpoint.net.IoLoops;
import org.beaconrelay.endpoint.tls.EndToEndTls;
import org.beaconrelay.endpoint.tls.EndpointIdentity;
import org.beaconrelay.endpoint.tls.RelayTrust;
import org.beaconrelay.protocol.Role;

/// The dialler and the end-to-end TLS for one identity of an endpoint. A renewal replaces it.
public record Access(EndpointIdentity identity, LinkDialler dialler, EndToEndTls endToEnd) {
  /// Creates each access of one endpoint.
  ///
  /// @param mayEnrol whether the peer may show an enrolment certificate
  public record Factory(IoLoops loops, Role role, boolean mayEnrol, boolean requirePostQuantum) {
    /// @throws IllegalArgumentException if the key does not match the certificate
    /// @throws IOException if the authorities for the relay cannot be loaded
    public Access create(EndpointIdentity identity, RelayTrust trust) throws IOException {
      return new Access(
          identity,
          new LinkDialler(loops, trust, role, identity),
          new EndToEndTls(role, identity, InstantSource.system(), mayEnrol, requirePostQuantum));
    }
  }
}
