package org.beaconrelay.endpoint.dial;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.UnknownHostException;
import java.util.Set;
import org.beaconrelay.base.net.HostPort;
import org.beaconrelay.endpoint.net.IoLoops;
import org.beaconrelay.endpoint.tls.RelayTrust;
import org.beaconrelay.protocol.Role;
import org.beaconrelay.testing.TestHostNames;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/// Where a new link goes when the name of a relay or proxy no longer has the replica's address.
final class LinkDiallerTest {
  private static final RelayTrust TLS = new RelayTrust.Pins(Set.of("0".repeat(64)));
  private static final RelayTrust PLAIN = new RelayTrust.Plain();

  @AutoClose("stop")
  private final IoLoops loops = IoLoops.start("test-dial");

  @AutoClose
  private final ServerSocket last = new ServerSocket(0, 50, InetAddress.ofLiteral("127.0.0.9"));

  LinkDiallerTest() throws IOException {}

  /// @param credentials for a proxy of that name; null if it is the relay's own
  private Replica replica(String name, @Nullable String credentials) throws IOException {
    HostPort named = new HostPort(name, last.getLocalPort());
    InetSocketAddress address =
        new InetSocketAddress(
            InetAddress.getByAddress(name, last.getInetAddress().getAddress()), named.port());
    return credentials == null
        ? new Replica(named, address, null)
        : new Replica(new HostPort("relay", 443), address, new HttpProxy(named, credentials));
  }

  private LinkDialler dialler(RelayTrust trust) throws IOException {
    return new LinkDialler(loops, trust, Role.BROKER, null);
  }

  private void assertNotDialled(RelayTrust trust, Replica replica) {
    assertThatThrownBy(() -> DialledLink.connect(dialler(trust), loops.next(), replica).close())
        .isInstanceOf(UnknownHostException.class);
  }

  @Test
  void theLastAddressGetsNoPlainAnnounce() throws IOException {
    assertNotDialled(PLAIN, replica(TestHostNames.UNKNOWN, null));
    assertNotDialled(PLAIN, replica(TestHostNames.UNKNOWN, ""));
  }

  @Test
  void theLastAddressGetsNoPasswordOfAProxy() throws IOException {
    assertNotDialled(TLS, replica(TestHostNames.UNKNOWN, "user:password"));
  }

  @Test
  void aPasswordFollowsTheNameAtOnce() throws IOException {
    assertThat(dialler(TLS).addressOf(replica("localhost", "user:password")))
        .isEqualTo(new InetSocketAddress(InetAddress.getLoopbackAddress(), last.getLocalPort()));
  }

  @Test
  void eachCurrentAddressKeepsItsLinks() throws IOException {
    InetSocketAddress second =
        new InetSocketAddress(
            InetAddress.getByAddress("localhost", InetAddress.ofLiteral("::1").getAddress()), 443);
    assertThat(dialler(PLAIN).addressOf(new Replica(new HostPort("localhost", 443), second, null)))
        .isEqualTo(second);
  }

  @Test
  void aLinkThatBeginsWithTlsNeedsNoLookup() throws IOException {
    assertThat(dialler(TLS).addressOf(replica(TestHostNames.UNKNOWN, null)))
        .isEqualTo(last.getLocalSocketAddress());
    assertThat(dialler(TLS).addressOf(replica(TestHostNames.UNKNOWN, "")))
        .isEqualTo(last.getLocalSocketAddress());
  }
}
