package org.beaconrelay.app.endpoint;

import static org.assertj.core.api.Assertions.as;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.InstanceOfAssertFactories.STRING;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import org.beaconrelay.app.options.BridgeOptions;
import org.beaconrelay.app.options.BrokerOptions;
import org.beaconrelay.app.options.EndpointOptions;
import org.beaconrelay.app.options.Flags;
import org.beaconrelay.app.options.OptionReader;
import org.beaconrelay.endpoint.status.EndpointObserver;
import org.beaconrelay.identity.IdentityStatus;
import org.beaconrelay.protocol.Role;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The options that a broker takes from its invitation, and from each renewal.
final class RelayDefaultsTest {
  private static final String PIN = "0123456789abcdef".repeat(4);
  private static final Map<String, String> MORE_THAN_THE_RELAY =
      Map.of("relay", "a:1", "admin", "0.0.0.0:9444", "proxy", "http://b:2", "\u001b[2J\n", "x");

  private static OptionReader broker() {
    return Flags.values(BrokerOptions.ALL, "--listen", "127.0.0.1:0", "--identity", "folder");
  }

  @Test
  void areTheRelayAndNothingElse() {
    OptionReader values = broker();
    assertThat(Endpoints.check(values, Role.BROKER, MORE_THAN_THE_RELAY).route().relays())
        .hasToString("[a:1]");
    assertThat(values.isGiven(EndpointOptions.ADMIN)).isFalse();
    assertThat(values.isGiven(EndpointOptions.PROXY)).isFalse();
    assertThat(values.warnings())
        .singleElement(as(STRING))
        .contains("\"\\u{1b}[2J\\u{a}, admin, proxy\"");
  }

  @ParameterizedTest
  @CsvSource({
    "relay, 'a:1,a:1'",
    "relay, 'a:1, b:1'",
    "relay, http://a:1",
    "relay-pin, 12",
    "relay-tls, maybe",
    "relay-tls, ''"
  })
  void haveOnlyValuesThatABridgeSends(String key, String value) {
    OptionReader values = broker();
    assertThat(RelayDefaults.accepted(Map.of(key, value), values)).isEmpty();
    assertThat(values.warnings()).singleElement(as(STRING)).contains("\"" + key + "\"");
  }

  @Test
  void includeAllThatABridgeSends() {
    assertAccepted("--relay-pin", PIN.toUpperCase(Locale.ROOT) + ", " + "fe:".repeat(31) + "fe");
    assertAccepted("--relay-tls", "off");
    assertAccepted("--max-connections", "7");
  }

  private static void assertAccepted(String option, String value) {
    String relays = "Relay.example.com:0443, [::1]:2";
    OptionReader bridge =
        Flags.values(BridgeOptions.ALL, "--relay", relays, "--identity", "folder", option, value);
    Map<String, String> sent = Endpoints.check(bridge, Role.BRIDGE).relays().passedOn();
    OptionReader values = broker();
    assertThat(Endpoints.check(values, Role.BROKER, sent).relays().passedOn()).isEqualTo(sent);
    assertThat(values.warnings()).isEmpty();
  }

  @Test
  void areCheckedAtEachRenewal() throws Exception {
    OptionReader values = broker();
    CompletableFuture<CheckedEndpoint> used = new CompletableFuture<>();
    ConcurrentLinkedQueue<String> problems = new ConcurrentLinkedQueue<>();
    IdentityKeeper.start(
        Endpoints.check(values, Role.BROKER, Map.of("relay", "a:1")),
        new KeptIdentity() {
          @Override
          public IdentityStatus status() {
            return IdentityStatus.NONE;
          }

          @Override
          public Instant renewalTime() {
            return used.isDone() ? Instant.now().plus(Duration.ofDays(1)) : Instant.MIN;
          }

          @Override
          public void renew(CheckedEndpoint config, boolean isEarly) {}

          @Override
          public Map<String, String> relay() {
            return MORE_THAN_THE_RELAY;
          }

          @Override
          public void use(CheckedEndpoint config) {
            used.complete(config);
          }
        },
        new EndpointObserver() {
          @Override
          public void onReady() {}

          @Override
          public void onChange(boolean isLost, String change) {}

          @Override
          public void onProblem(String problem) {
            problems.add(problem);
          }
        });
    CheckedEndpoint next = used.get(20, TimeUnit.SECONDS);
    assertThat(next.admin()).isEmpty();
    assertThat(next.route().proxies()).isEmpty();
    assertThat(List.copyOf(problems)).singleElement(as(STRING)).contains("admin, proxy");
  }
}
