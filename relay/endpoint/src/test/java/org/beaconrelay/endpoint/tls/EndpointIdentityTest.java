package org.beaconrelay.endpoint.tls;

import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.security.KeyPairGenerator;
import java.security.PrivateKey;
import java.util.List;
import org.beaconrelay.endpoint.Identities;
import org.junit.jupiter.api.Test;

final class EndpointIdentityTest {
  private final EndpointIdentity bridge = Identities.make().bridgeIdentity();

  @Test
  void refusesAKeyOfAnotherAlgorithm() throws Exception {
    PrivateKey other = KeyPairGenerator.getInstance("Ed25519").generateKeyPair().getPrivate();
    assertThatIllegalArgumentException()
        .isThrownBy(() -> new EndpointIdentity(bridge.bridgeCa(), bridge.chain(), other))
        .withMessage("the private key does not match the certificate");
  }

  @Test
  void refusesAnEmptyChain() {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> new EndpointIdentity(bridge.bridgeCa(), List.of(), bridge.key()))
        .withMessage("the certificate chain is empty");
  }
}
