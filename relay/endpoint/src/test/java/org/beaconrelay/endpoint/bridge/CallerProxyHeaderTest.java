package org.beaconrelay.endpoint.bridge;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class CallerProxyHeaderTest {
  /// The beginning of every header of version 2.
  private static final String SIGNATURE_2 = "\r\n\r\n\0\r\nQUIT\n";

  private static String header(int version, String caller) {
    CallerProxyHeader header =
        new CallerProxyHeader(version, address -> !address.getHostAddress().startsWith("10.9."));
    ByteBuf sent = header.header(header.check(new InetSocketAddress(caller, 50_000)), null);
    try {
      return sent.toString(ISO_8859_1);
    } finally {
      sent.release();
    }
  }

  @Test
  void passesOnTheCaller() {
    assertThat(header(1, "10.1.2.3")).isEqualTo("PROXY TCP4 10.1.2.3 0.0.0.0 50000 0\r\n");
    assertThat(header(1, "2001:db8::7")).startsWith("PROXY TCP6 2001:db8:0:0:0:0:0:7 ");
    assertThat(header(2, "10.1.2.3"))
        .isEqualTo(SIGNATURE_2 + "!\u0011\0\f\n\1\2\3\0\0\0\0\u00c3P\0\0");
  }

  @ParameterizedTest
  @ValueSource(strings = {"10.9.1.1", "127.0.0.1", "127.1.2.3", "::1", "0.0.0.0"})
  void hidesAddressesThatABrokerMustNotClaim(String caller) {
    assertThat(header(1, caller)).isEqualTo("PROXY UNKNOWN\r\n");
    assertThat(header(2, caller)).isEqualTo(SIGNATURE_2 + " \0\0\0");
  }

  @Test
  void hidesTheAddressesOfThisHost() throws Exception {
    for (InetAddress own :
        NetworkInterface.networkInterfaces()
            .flatMap(NetworkInterface::inetAddresses)
            .toArray(InetAddress[]::new)) {
      assertThat(header(1, own.getHostAddress())).isEqualTo("PROXY UNKNOWN\r\n");
    }
  }
}
