package org.beaconrelay.endpoint.bridge;

import java.security.cert.X509Certificate;
import javax.security.auth.x500.X500Principal;
import org.beaconrelay.endpoint.bridge.plan.Credentials;
import org.beaconrelay.endpoint.dial.OpenTunnel;
import org.beaconrelay.protocol.EnrolmentMark;

/// The certificate that a broker has shown in the handshake of a tunnel.
record ShownCertificate(X509Certificate certificate, OpenTunnel tunnel) implements Credentials {
  @Override
  public String subject() {
    return certificate.getSubjectX500Principal().getName(X500Principal.CANONICAL);
  }

  @Override
  public boolean enrols() {
    return EnrolmentMark.isOn(certificate);
  }

  @Override
  public Object key() {
    return certificate.getPublicKey();
  }
}
