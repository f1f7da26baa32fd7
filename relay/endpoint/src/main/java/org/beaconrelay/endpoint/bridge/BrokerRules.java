package org.beaconrelay.endpoint.bridge;

import java.io.IOException;
import java.security.cert.X509Certificate;
import java.util.Set;
import java.util.SortedMap;
import org.beaconrelay.machines.bridge.ServiceRights;
import org.beaconrelay.machines.tunnel.DeniedException;
import org.beaconrelay.machines.tunnel.DenyReason;

/// Decides which brokers a bridge serves. All of them have a valid certificate of the bridge CA.
///
/// **Thread:** any; blocks.
public interface BrokerRules {
  /// Serves every broker that has a certificate, and issues none.
  BrokerRules CERTIFICATE_IS_ENOUGH = _ -> new AdmittedBroker("", Set.of());

  /// A broker that is served.
  ///
  /// @param name as the operator has chosen it; empty if the broker has no name
  /// @param services see [ServiceRights#listed]
  record AdmittedBroker(String name, Set<String> services) {}

  /// A certificate that a broker gets.
  ///
  /// @param answer the payload of CERTIFICATES
  /// @param login the secret store's facts about the broker's token; empty without one
  @SuppressWarnings("ArrayRecordComponent") // nobody compares them
  record Issued(byte[] answer, X509Certificate certificate, SortedMap<String, String> login) {}

  /// Whether enrolment certificates are accepted.
  default boolean issuesCertificates() {
    return false;
  }

  /// Whether every broker is denied at the moment. Then the bridge keeps no link at a relay, so
  /// that brokers meet another bridge. Does not block.
  default boolean servesNobody() {
    return false;
  }

  /// A number that changes when [#admit] may give a broker other services, or deny one that it has
  /// admitted for another reason than the end of its certificate.
  ///
  /// @throws IOException if that is not known
  default long revision() throws IOException {
    return 0;
  }

  /// Admits a broker. Its certificate is checked again while it is connected.
  ///
  /// @throws DeniedException if the broker is not served
  /// @throws IOException if the check itself fails
  AdmittedBroker admit(X509Certificate certificate) throws IOException;

  /// Issues a certificate.
  ///
  /// @param certificate which the broker has shown; any but an enrolment certificate is denied
  /// @param request the payload of CERTIFY
  /// @throws DeniedException if it gets none
  /// @throws IOException if none can be issued now
  default Issued certify(X509Certificate certificate, byte[] request) throws IOException {
    throw new DeniedException("a broker", DenyReason.NO_INVITATIONS);
  }
}
