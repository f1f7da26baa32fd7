package org.beaconrelay.app.values;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import org.beaconrelay.server.HostLimits;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class ListenAddressesTest {
  private static final ValueType<List<InetSocketAddress>> TYPE = ListenAddresses.TYPE.list();

  private static InetSocketAddress address(String host, int port) {
    return new InetSocketAddress(InetAddress.ofLiteral(host), port);
  }

  @Test
  void parsesBothFamilies() throws BadValueException {
    assertThat(TYPE.parse("127.0.0.1:8443, [::1]:0,0.0.0.0:65535"))
        .containsExactly(address("127.0.0.1", 8443), address("::1", 0), address("0.0.0.0", 65_535));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "8443                        | write HOST:PORT",
        "localhost                   | write HOST:PORT",
        ":8443                       | write HOST:PORT",
        "127.0.0.1:1,                | has nothing in front of or behind a comma",
        "127.0.0.1:                  | write a port from 0 to 65535",
        "127.0.0.1:65536             | write a port from 0 to 65535",
        "127.0.0.1:-1                | write a port from 0 to 65535",
        "127.0.0.1:https             | write a port from 0 to 65535",
        "::1:443                     | put brackets around an IPv6 address",
        "[::1]                       | write HOST:PORT",
        "[::zz]:443                  | write HOST:PORT",
        "[127.0.0.1]:443             | write HOST:PORT",
        "*:443                       | write 0.0.0.0 for all IPv4 addresses",
        "127.0.0.1:443,127.0.0.1:443 | 127.0.0.1:443 is there twice",
      })
  void tellsWhatIsWrong(String text, String advice) {
    assertThatExceptionOfType(BadValueException.class)
        .isThrownBy(() -> TYPE.parse(text))
        .withMessageContaining(advice);
  }

  @Test
  void localhostIsEveryLoopbackAddress() throws BadValueException {
    assertThat(ListenAddresses.all("localhost:443"))
        .isEqualTo(
            HostLimits.hasIpv6()
                ? List.of(address("127.0.0.1", 443), address("::1", 443))
                : List.of(address("127.0.0.1", 443)));
  }

  /// So that the Helm charts can have the same configuration in every cluster.
  @Test
  void allAddressesOfIpv6CanBeNone() throws BadValueException {
    assertThat(ListenAddresses.all("[::]:443", () -> true)).containsExactly(address("::", 443));
    assertThat(ListenAddresses.all("[::]:443", () -> false)).isEmpty();
    assertThat(ListenAddresses.all("[::1]:443", () -> false)).containsExactly(address("::1", 443));
    ValueType<List<InetSocketAddress>> onlyIpv4 =
        ListenAddresses.TYPE.list(text -> ListenAddresses.all(text, () -> false));
    assertThat(onlyIpv4.parse("0.0.0.0:443,[::]:443")).containsExactly(address("0.0.0.0", 443));
    assertThatExceptionOfType(BadValueException.class)
        .isThrownBy(() -> onlyIpv4.parse("[::]:443"))
        .withMessageContaining("this host has nothing like that");
  }

  @Test
  void listensEverywhereByDefault() {
    assertThat(ListenAddresses.everywhere(false)).containsExactly(address("0.0.0.0", 443));
    assertThat(ListenAddresses.everywhere(true))
        .containsExactly(address("0.0.0.0", 443), address("::", 443));
  }
}
