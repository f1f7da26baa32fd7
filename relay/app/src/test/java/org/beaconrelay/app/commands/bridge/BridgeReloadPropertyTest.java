package org.beaconrelay.app.commands.bridge;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import org.beaconrelay.app.endpoint.EndpointReloadProperty;
import org.beaconrelay.app.options.BridgeOptions;
import org.beaconrelay.app.options.OptionReader;
import org.beaconrelay.app.options.Purpose;
import org.beaconrelay.app.terminal.Terminal;
import org.beaconrelay.endpoint.Endpoint;
import org.beaconrelay.endpoint.bridge.Bridge;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;

final class BridgeReloadPropertyTest extends EndpointReloadProperty<BridgeConfig> {
  private HttpServer service;

  BridgeReloadPropertyTest() {
    super(new BridgeCommand(), BridgeOptions.ALL);
  }

  @BeforeEach
  void drawOptions() throws IOException, InterruptedException {
    service = HttpServer.create(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0), 0);
    service.createContext(
        "/",
        exchange -> {
          exchange.sendResponseHeaders(204, -1);
          exchange.close();
        });
    service.start();
    String up = "127.0.0.1:" + service.getAddress().getPort();
    // A reload that moves a service there is refused late, when its other parts are prepared.
    String down = closedPort();

    drawEndpointOptions("serverAuth");
    draw(
        BridgeOptions.SERVICES,
        up,
        "web=" + up,
        "web=" + down,
        "web=%s,db=%s".formatted(up, up),
        "web=%s,%s".formatted(up, down));
    draw(BridgeOptions.HEALTH_CHECKS, ABSENT, "off", "http://" + up + "/a", "web=http://" + up);
    draw(BridgeOptions.SERVICE_TEST, ABSENT, "on", "off", "web=off", "off,db=on");
    draw(BridgeOptions.SEND_PROXY, ABSENT, "off", "v1", "V1", "web=v2");
    draw(BridgeOptions.CALLER_ADDRESSES, ABSENT, "10.0.0.0/8", "10.1.0.0/16,10.2.0.0/16");
    draw(BridgeOptions.MAX_CONNECTIONS, ABSENT, "10", "20", "web=5", "20,web=6,db=7");
  }

  @AfterEach
  void stopService() {
    service.stop(0);
  }

  @Override
  protected Started<BridgeConfig> start(BridgeConfig config, OptionReader in, Terminal terminal)
      throws IOException {
    CheckedBridge checked = Objects.requireNonNull(CheckedBridge.check(config, Purpose.START, in));
    assertThat(in.problems().lines()).isEmpty();
    return start(
        checked.endpoint(), new BridgeStarter(checked, List.of(), null, terminal), terminal);
  }

  @Override
  protected Map<String, ?> stateOf(Endpoint endpoint) {
    // The text of a service has only its name and address, which would not explain a failure.
    return Map.of(
        "services",
        ((Bridge) endpoint)
            .services().stream()
                .map(
                    each -> Arrays.asList(each, each.proxyHeader(), each.isTested(), each.health()))
                .collect(Collectors.toSet()));
  }
}
