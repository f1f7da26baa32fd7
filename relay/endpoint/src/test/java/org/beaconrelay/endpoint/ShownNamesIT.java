package org.beaconrelay.endpoint;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.beaconrelay.endpoint.dial.DialledLink;
import org.beaconrelay.endpoint.tls.EndpointIdentity;
import org.beaconrelay.endpoint.tls.RelayTrust;
import org.beaconrelay.protocol.Announce;
import org.beaconrelay.protocol.BridgeTag;
import org.beaconrelay.protocol.Frame;
import org.beaconrelay.protocol.Proof;
import org.beaconrelay.protocol.Role;
import org.beaconrelay.testing.TestCertificates;
import org.beaconrelay.testing.TestCertificates.Issued;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/// The names in an endpoint's certificate that a relay learns if it demands a proof.
@ExtendWith(LeakCheck.class)
final class ShownNamesIT {
  private static final String NAME = "store.prod.svc";

  private final CompletableFuture<String> afterChallenge = new CompletableFuture<>();

  private TestServer challengingRelay() throws Exception {
    return TestServer.start(
        socket -> {
          socket.getInputStream().readNBytes(Announce.LENGTH);
          socket.getOutputStream().write(new Frame.Challenge().toBytes());
          socket.getOutputStream().write(new byte[Proof.NONCE_LENGTH]);
          socket.shutdownOutput();
          afterChallenge.complete(new String(socket.getInputStream().readAllBytes(), ISO_8859_1));
        });
  }

  private static EndpointIdentity named(boolean showNames) throws Exception {
    Issued own = TestCertificates.ca(wanted -> wanted.dnsNames.add(NAME));
    return new EndpointIdentity(
        own.certificate(), List.of(own.certificate()), own.key(), showNames);
  }

  private static DialledLink dial(TestServer relay, EndpointIdentity identity) throws Exception {
    return TestDialler.dial(
        "relay",
        new InetSocketAddress(relay.address().host(), relay.address().port()),
        new RelayTrust.Plain(),
        Role.BRIDGE,
        identity);
  }

  @Test
  void sendsNoCertificateWithNames() throws Exception {
    try (TestServer relay = challengingRelay()) {
      try (DialledLink link = dial(relay, named(false))) {
        assertThatThrownBy(() -> link.awaitPaired(BridgeTag.NONE, 0, () -> {}))
            .hasMessageStartingWith(
                "the relay demands a proof, but this end's certificate contains names")
            .hasMessageContaining("--show-names on")
            .hasMessageEndingWith("see: subject CN=bridge CA, DNS " + NAME);
      }
      assertThat(afterChallenge.get(20, TimeUnit.SECONDS)).isEmpty();
    }
  }

  @Test
  void sendsACertificateWithNamesIfTheOperatorAllowsIt() throws Exception {
    try (TestServer relay = challengingRelay()) {
      try (DialledLink link = dial(relay, named(true))) {
        assertThatThrownBy(() -> link.awaitPaired(BridgeTag.NONE, 0, () -> {}))
            .hasMessageStartingWith("the relay closed the link");
      }
      assertThat(afterChallenge.get(20, TimeUnit.SECONDS)).contains(NAME);
    }
  }
}
