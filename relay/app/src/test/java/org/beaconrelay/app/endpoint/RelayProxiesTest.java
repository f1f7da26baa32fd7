package org.beaconrelay.app.endpoint;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import org.beaconrelay.app.options.BridgeOptions;
import org.beaconrelay.app.options.EndpointOptions;
import org.beaconrelay.app.options.OptionReader;
import org.beaconrelay.base.net.HostPort;
import org.beaconrelay.endpoint.dial.HttpProxy;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Which relays are dialled through a proxy.
final class RelayProxiesTest {
  private static final HostPort RELAY = new HostPort("relay.corp.example", 443);
  private static final HostPort LOCAL = new HostPort("127.0.0.1", 443);
  private static final HttpProxy PROXY = new HttpProxy(new HostPort("proxy", 3128), "jane:pw");
  private static final String URL = "http://jane:pw@proxy:3128";

  private static Map<HostPort, HttpProxy> proxies(List<HostPort> relays, OptionReader in) {
    return RelayProxies.parse(in).of(relays);
  }

  private static OptionReader values(Map<String, String> environment) {
    return OptionReader.load(BridgeOptions.ALL, Map.of(), environment);
  }

  private static OptionReader values(String flag, Map<String, String> environment) {
    return OptionReader.load(BridgeOptions.ALL, Map.of(EndpointOptions.PROXY, flag), environment);
  }

  @Test
  void takesTheProxyOfTheEnvironment() {
    for (String name : List.of("HTTPS_PROXY", "https_proxy")) {
      OptionReader values = values(Map.of(name, URL));
      assertThat(proxies(List.of(RELAY, LOCAL), values)).isEqualTo(Map.of(RELAY, PROXY));
      assertThat(values.line()).contains(" proxy=http://***@proxy:3128(derived) ");
    }
    Map<String, String> quoted = Map.of("https_proxy", "", "HTTPS_PROXY", "\"" + URL + "\"");
    assertThat(proxies(List.of(RELAY), values(quoted))).isEqualTo(Map.of(RELAY, PROXY));
  }

  /// docker compose writes them for variables that are not set.
  @Test
  void ignoresEmptyVariables() {
    for (String name : List.of("HTTPS_PROXY", "https_proxy", "BEACON_PROXY")) {
      OptionReader values = values(Map.of(name, "", "NO_PROXY", ""));
      assertThat(proxies(List.of(RELAY), values)).isEmpty();
      assertThat(values.problems().lines()).isEmpty();
    }
  }

  @Test
  void prefersTheOption() {
    Map<String, String> other = Map.of("HTTPS_PROXY", "http://other:1", "NO_PROXY", "corp.example");
    OptionReader values = values("http://proxy:3128", other);
    assertThat(proxies(List.of(RELAY, LOCAL), values))
        .isEqualTo(Map.of(LOCAL, new HttpProxy(PROXY.address(), "")));
    assertThat(values.line()).contains(" proxy=http://proxy:3128(flag) ");
    assertThat(values.problems().lines()).isEmpty();
    assertThat(proxies(List.of(RELAY), values("off", other))).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({URL, "jane:pw@proxy:3128", "http://token@proxy"})
  void refusesALoginOnlyOnTheCommandLine(String url) {
    OptionReader flag = values(url, Map.of());
    proxies(List.of(RELAY), flag);
    assertThat(flag.problems().lines())
        .containsExactly(
            "flag --proxy: every user of this host can read its login in the process list. Put the"
                + " URL into the file of --config, or set the variable BEACON_PROXY");

    OptionReader variable = values(Map.of("BEACON_PROXY", url));
    assertThat(proxies(List.of(RELAY), variable)).containsKey(RELAY);
    assertThat(variable.problems().lines()).isEmpty();
  }

  @Test
  void showsNoPasswordInAMessage() {
    OptionReader flag = values("http://jane:pw@proxy:x", Map.of());
    proxies(List.of(RELAY), flag);
    assertThat(flag.problems().lines())
        .containsExactly(
            "flag --proxy: write http://HOST:PORT or http://USER:PASSWORD@HOST:PORT; off disables"
                + " it");
    OptionReader environment = values(Map.of("HTTPS_PROXY", "socks5://jane:pw@proxy:1"));
    proxies(List.of(RELAY), environment);
    assertThat(environment.problems().lines())
        .singleElement()
        .asString()
        .startsWith("HTTPS_PROXY: Beacon cannot use a proxy of the kind socks5://")
        .endsWith("To not use it for the relay: --proxy off")
        .doesNotContain("pw");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "*                        | relay.example  | true",
        "relay.example            | relay.example  | true",
        "RELAY.example.           | relay.example  | true",
        "a.b, example             | relay.example  | true",
        ".example                 | relay.example  | true",
        "*.example                | relay.example  | true",
        "lay.example              | relay.example  | false",
        "relay.example:443        | relay.example  | true",
        "relay.example:8443       | relay.example  | false",
        "10.0.0.7                 | 10.0.0.7       | true",
        "10.0.0.0/8               | 10.0.0.7       | true",
        "10.0.0.0/8 relay.example | 11.0.0.7       | false",
        "fd00::/8                 | fd00::7        | true",
        "[fd00::7]:443            | fd00::7        | true",
        "''                       | relay.example  | false",
      })
  void readsExceptionsLikeOtherPrograms(String exceptions, String host, boolean isDirect) {
    assertThat(RelayProxies.matches(exceptions, new HostPort(host, 443))).isEqualTo(isDirect);
  }
}
