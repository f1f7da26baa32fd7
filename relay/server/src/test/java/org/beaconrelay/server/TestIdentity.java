package org.beaconrelay.server;

import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import javax.net.ssl.KeyManagerFactory;
import org.beaconrelay.protocol.Role;
import org.beaconrelay.server.transport.TlsServer;
import org.beaconrelay.testing.TestCertificates;
import org.beaconrelay.testing.TestCertificates.Issued;

/// A key and a server certificate for a relay.
public final class TestIdentity {
  private static final char[] NO_PASSWORD = {};

  private TestIdentity() {}

  /// @param name the common name in the certificate
  public static TlsServer make(String name) throws IOException {
    try {
      Issued issued =
          TestCertificates.leaf(
              TestCertificates.ca(_ -> {}), Role.BRIDGE, wanted -> wanted.subject = "CN=" + name);
      KeyStore keys = KeyStore.getInstance("JKS"); // PKCS12 derives a key at every use
      keys.load(null, null);
      keys.setKeyEntry(name, issued.key(), NO_PASSWORD, new Certificate[] {issued.certificate()});
      KeyManagerFactory managers = KeyManagerFactory.getInstance("PKIX");
      managers.init(keys, NO_PASSWORD);
      return new TlsServer(managers);
    } catch (GeneralSecurityException e) {
      throw new AssertionError("every Java platform has this", e);
    }
  }
}
